#include "crypto/client/tile_vector_neon.inl"
#define HIPPOCRYPT_TILE_ENTRY(name) neon_##name
#include "crypto/client/tile_kernels.inl"
