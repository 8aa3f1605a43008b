#pragma once
// Dense row-major matrices and views. Activations are feature-major: (features, tokens).

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <functional>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/allocation.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt {

/// A read-only window on row-major values; `stride` values from one row to the next.
template <class T>
class ConstMatrixViewT {
 public:
  ConstMatrixViewT(const T* data, std::size_t rows, std::size_t cols, std::size_t stride)
      : data_{data}, rows_{rows}, cols_{cols}, stride_{stride} {
    HIPPOCRYPT_CHECK(stride >= cols);
  }
  ConstMatrixViewT(const T* data, std::size_t rows, std::size_t cols)
      : ConstMatrixViewT{data, rows, cols, cols} {}

  std::size_t rows() const { return rows_; }
  std::size_t cols() const { return cols_; }
  std::size_t stride() const { return stride_; }
  const T* data() const { return data_; }
  std::span<const T> row(std::size_t r) const { return {data_ + r * stride_, cols_}; }
  const T& operator()(std::size_t r, std::size_t c) const { return data_[r * stride_ + c]; }
  /// Columns [begin, begin + count).
  ConstMatrixViewT columns(std::size_t begin, std::size_t count) const {
    HIPPOCRYPT_CHECK(begin + count <= cols_);
    return {data_ + begin, rows_, count, stride_};
  }
  /// Rows [begin, begin + count).
  ConstMatrixViewT row_block(std::size_t begin, std::size_t count) const {
    HIPPOCRYPT_CHECK(begin + count <= rows_);
    return {data_ + begin * stride_, count, cols_, stride_};
  }

 private:
  const T* data_;
  std::size_t rows_, cols_, stride_;
};

/// A writable window on row-major values.
template <class T>
class MatrixViewT {
 public:
  MatrixViewT(T* data, std::size_t rows, std::size_t cols, std::size_t stride)
      : data_{data}, rows_{rows}, cols_{cols}, stride_{stride} {
    HIPPOCRYPT_CHECK(stride >= cols);
  }
  std::size_t rows() const { return rows_; }
  std::size_t cols() const { return cols_; }
  std::size_t stride() const { return stride_; }
  T* data() const { return data_; }
  std::span<T> row(std::size_t r) const { return {data_ + r * stride_, cols_}; }
  T& operator()(std::size_t r, std::size_t c) const { return data_[r * stride_ + c]; }
  MatrixViewT columns(std::size_t begin, std::size_t count) const {
    HIPPOCRYPT_CHECK(begin + count <= cols_);
    return {data_ + begin, rows_, count, stride_};
  }
  MatrixViewT row_block(std::size_t begin, std::size_t count) const {
    HIPPOCRYPT_CHECK(begin + count <= rows_);
    return {data_ + begin * stride_, count, cols_, stride_};
  }
  operator ConstMatrixViewT<T>() const { return {data_, rows_, cols_, stride_}; }  // NOLINT

 private:
  T* data_;
  std::size_t rows_, cols_, stride_;
};

/// Owns its values; zero-initialised unless made for_overwrite(). They are not in a std::vector,
/// whose loops over every value stay in code that is compiled with -O1. They begin at a cache line.
template <class T>
class MatrixT {
  static_assert(std::is_trivially_copyable_v<T>);

 public:
  MatrixT() = default;
  MatrixT(std::size_t rows, std::size_t cols) : MatrixT{for_overwrite(rows, cols)} {
    std::memset(static_cast<void*>(data()), 0, size() * sizeof(T));
  }
  /// Values are whatever was in memory: every one must be written before it is read. Large matrices
  /// save a pass through memory.
  static MatrixT for_overwrite(std::size_t rows, std::size_t cols) {
    MatrixT made;
    // glibc's aligned allocation is slow, and fragments the heap.
    constexpr std::size_t line = 64;
    const std::size_t bytes = rows * cols * sizeof(T);
    std::size_t room = bytes + line;
    made.memory_ = std::make_unique_for_overwrite<std::byte[]>(room);
    void* start = made.memory_.get();
    prefer_huge_pages(start, room);
    made.values_ = static_cast<T*>(std::align(line, bytes, start, room));
    made.rows_ = rows;
    made.cols_ = cols;
    return made;
  }
  MatrixT(const MatrixT& other) { *this = other; }
  MatrixT(MatrixT&& other) noexcept { *this = std::move(other); }
  /// Views stay valid if the shape is the same.
  MatrixT& operator=(const MatrixT& other) {
    if (this == &other) return *this;
    if (rows_ != other.rows_ || cols_ != other.cols_)
      *this = for_overwrite(other.rows_, other.cols_);
    std::copy_n(other.data(), size(), data());
    return *this;
  }
  /// `other` is empty afterwards.
  MatrixT& operator=(MatrixT&& other) noexcept {
    memory_ = std::move(other.memory_);
    values_ = std::exchange(other.values_, nullptr);
    rows_ = std::exchange(other.rows_, 0);
    cols_ = std::exchange(other.cols_, 0);
    return *this;
  }

  std::size_t rows() const { return rows_; }
  std::size_t cols() const { return cols_; }
  std::size_t size() const { return rows_ * cols_; }
  T* data() { return values_; }
  const T* data() const { return values_; }
  std::span<T> values() { return {data(), size()}; }
  std::span<const T> values() const { return {data(), size()}; }
  std::span<T> row(std::size_t r) { return {data() + r * cols_, cols_}; }
  std::span<const T> row(std::size_t r) const { return {data() + r * cols_, cols_}; }
  T& operator()(std::size_t r, std::size_t c) { return data()[r * cols_ + c]; }
  const T& operator()(std::size_t r, std::size_t c) const { return data()[r * cols_ + c]; }
  MatrixViewT<T> view() { return {data(), rows_, cols_, cols_}; }
  ConstMatrixViewT<T> view() const { return {data(), rows_, cols_, cols_}; }
  operator ConstMatrixViewT<T>() const { return view(); }  // NOLINT(google-explicit-constructor)

 private:
  std::unique_ptr<std::byte[]> memory_;
  T* values_ = nullptr;
  std::size_t rows_ = 0, cols_ = 0;
};

/// Takes the part of a matrix that begins at `row` and `column`, and may change it.
template <class T>
using PartSinkT = std::function<void(std::size_t row, std::size_t column, MatrixViewT<T> part)>;

using Matrix = MatrixT<float>;
using MatrixView = MatrixViewT<float>;
using ConstMatrixView = ConstMatrixViewT<float>;

}  // namespace hippocrypt
