#pragma once
// The examples, models and notes that ship with the program.

#include <filesystem>
#include <string>
#include <vector>

#include "base/shipped_folder.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// `name` if there is such a file or folder here, else what ships under it ("data/model",
/// "configs/three_hospitals.toml"). What is neither stays as it is.
std::string own_or_shipped(const std::string& name);
/// The same for configurations, whose examples also go by their bare names ("three_hospitals").
std::string own_or_example(const std::string& name);

struct Example {
  std::string name;
  std::string purpose;  ///< the first sentence of the file
};
/// By name. Errors: not_found (the program was moved without its files).
Result<std::vector<Example>> list_examples();
/// An example with absolute paths, so that a copy of it works in any folder. Errors: invalid_config
/// (there is none of that name), io.
Result<std::string> text_of_example(const std::string& name);

}  // namespace hippocrypt::app
