// A PyTorch checkpoint of any bytes gives an error or tensors whose values lie within the file.

#include <cstddef>
#include <cstdint>

#include "hippocrypt/check.hpp"
#include "model/files/pytorch/checkpoint.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace hippocrypt;
  const auto tensors = model::parse_pytorch_checkpoint({data, size}, "fuzz");
  if (!tensors) return 0;
  for (const auto& [name, tensor] : *tensors) {
    HIPPOCRYPT_CHECK(tensor.begin <= tensor.end && tensor.end <= size, name);
    if (tensor.dtype == model::TensorDtype::other || tensor.count() == 0) continue;
    HIPPOCRYPT_CHECK(tensor.count() <= model::max_pytorch_expansion * size, name);
    HIPPOCRYPT_CHECK(tensor.place_of(tensor.count() - 1) + value_bytes(tensor.dtype) == tensor.end,
                     name);
  }
  return 0;
}
