// Tests checkpoints that PyTorch would not write. tests/torch reads those that it does.

#include <gtest/gtest.h>

#include "model/files/pytorch/checkpoint.hpp"
#include "model/files/pytorch/pickle.hpp"
#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model {
namespace pytorch_file_test {

std::string text(const std::string& value) {
  return std::string{'U', static_cast<char>(value.size())} + value;
}

std::string numbers(const std::vector<std::int64_t>& values) {
  std::string out;
  for (const std::int64_t value : values)
    out.append("\x8A\x08").append(reinterpret_cast<const char*>(&value), sizeof value);
  return out;
}

std::string tensor(std::int64_t offset, const std::vector<std::int64_t>& shape,
                   const std::vector<std::int64_t>& strides) {
  return "ctorch._utils\n_rebuild_tensor_v2\n((" + text("storage") + "ctorch\nFloatStorage\n" +
         text("0") + text("cpu") + "K\6NtQ" + numbers({offset}) + "(" + numbers(shape) + "t(" +
         numbers(strides) + "t\x89NtR";
}

/// Returns the old container as Python 2 writes it, with one entry and a storage of 0 to 5.
std::string checkpoint(const std::string& entry) {
  const std::array<float, 6> values{0, 1, 2, 3, 4, 5};
  return "\x80\2N.M\xE9\3.}.ccollections\nOrderedDict\n]](" + text("w") + entry + "ea\x85R.]" +
         text("0") + "a." + numbers({6}).substr(2) +
         std::string(reinterpret_cast<const char*>(values.data()), sizeof values);
}

auto parsed(const std::string& entry) {
  return parse_pytorch_checkpoint(as_bytes(checkpoint(entry)), "test");
}

TEST(PytorchFile, AViewIsReadInRowMajorOrder) {
  const TemporaryFolder folder;
  write_text(folder / "w.bin", checkpoint(tensor(1, {2, 2}, {1, 3})));
  std::vector<float> values(4);
  ASSERT_TRUE(SafetensorsFile::open_pytorch(folder / "w.bin").value().read_into("w", values));
  EXPECT_EQ(values, (std::vector<float>{1, 4, 2, 5}));
}

TEST(PytorchFile, ViewsStayWithinTheFile) {
  expect_error(parsed(tensor(2, {2, 2}, {1, 3})), Errc::malformed, "outside its storage");
  expect_error(parsed(tensor(1, {2}, {-1})), Errc::malformed, "layout");
  expect_error(parsed(tensor(0, {2, 2}, {1})), Errc::malformed, "layout");
  expect_error(parsed(tensor(0, {1LL << 32, 1LL << 32}, {0, 0})), Errc::malformed, "layout");
  expect_error(parsed(tensor(0, {1 << 30}, {0})), Errc::limit_exceeded, "as large as the file");
}

TEST(PytorchFile, WhatIsNoTensorIsRefusedByName) {
  expect_error(parsed("cbuiltins\nprint\n)R"), Errc::unsupported, "needs builtins.print");
  expect_error(parsed(text("a") + text("b") + "\x93"), Errc::unsupported, "needs a.b");
  expect_error(parsed("(ia\nb\n"), Errc::unsupported, "instruction 0x69");
  expect_error(parsed("]q\1h\1a"), Errc::unsupported, "entry 'w'");  // It contains itself.
  expect_error(parsed("N" + std::string(max_pickle_instructions, '\x85')), Errc::limit_exceeded,
               "instructions");
}

TEST(PytorchFile, AFileThatIsCutOffAnywhereIsRefused) {
  const std::string whole = checkpoint(tensor(0, {6}, {1}));
  for (std::size_t size = 0; size < whole.size(); ++size) {
    expect_error(parse_pytorch_checkpoint(as_bytes(whole).first(size), "test"), Errc::malformed,
                 "download it again");
  }
}

}  // namespace pytorch_file_test
}  // namespace hippocrypt::model
