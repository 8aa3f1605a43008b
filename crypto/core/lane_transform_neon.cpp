#include "crypto/core/vector_neon.inl"
#define HIPPOCRYPT_LANE_ENTRY(name) neon_##name
#include "crypto/core/lane_transform.inl"
// It uses what stands above.
#include "crypto/core/lane_forward.inl"
