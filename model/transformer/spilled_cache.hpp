#pragma once
// A block's activations wait on disk between its forward and its backward. Internal to the
// transformer.

#include <vector>

#include "base/sealed_file.hpp"
#include "model/transformer/block.hpp"

namespace hippocrypt::model {

template <class T>
class SpilledCacheT {
 public:
  /// Moves the large matrices of `cache`, which must stay where it is, to `file`. Errors: io.
  Status put_away(BlockCacheT<T>& cache, SealedFile& file) {
    std::vector<MatrixT<T>*> large{&cache.x, &cache.qkv, &cache.context, &cache.x_mid,
                                   &cache.gate_up};
    for (InnerNormCacheT<T>& norm : cache.inner_norms) large.push_back(&norm.x);
    for (MatrixT<T>* const matrix : large) {
      HIPPOCRYPT_TRY(const auto place, file.append(std::as_writable_bytes(matrix->values())));
      records_.push_back({matrix, matrix->rows(), matrix->cols(), place});
      *matrix = {};
    }
    return {};
  }

  /// Errors: io.
  Status bring_back(const SealedFile& file) const {
    for (const Record& record : records_) {
      *record.home = MatrixT<T>::for_overwrite(record.rows, record.cols);
      HIPPOCRYPT_TRY_VOID(file.read(record.place, std::as_writable_bytes(record.home->values())));
    }
    return {};
  }

 private:
  struct Record {
    MatrixT<T>* home;
    std::size_t rows, cols;
    std::uint64_t place;
  };
  std::vector<Record> records_;
};

}  // namespace hippocrypt::model
