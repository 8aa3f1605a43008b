#pragma once
// Models that Ollama has downloaded: its store keeps a manifest for every name and the files that
// the manifest lists under the hashes of their contents. Nothing is downloaded here.

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::model {

/// $OLLAMA_MODELS, or else .ollama/models in the user's home, or the system service's.
std::filesystem::path default_ollama_store();

/// Names of the models in a store, as a spec has them after "ollama:"; empty where there is none,
/// or none that this user may read.
std::vector<std::string> list_ollama_models(const std::filesystem::path& store);

/// "smollm2:135m" for the spec "ollama:smollm2:135m"; nothing for other specs.
std::optional<std::string_view> ollama_name(std::string_view spec);

/// The GGUF file of `name` ([HOST/][NAMESPACE/]MODEL[:TAG]); without a host that of Ollama's own
/// registry, or else whichever has it. Errors: malformed (a name that is none, a manifest that does
/// not follow its format), not_found (no store, no such model: lists what there is; no such file),
/// mismatch (several hosts have different models of that name; a file of another size than the
/// manifest says), unsupported (a model with adapters or of several parts), io (a store that this
/// user may not read), limit_exceeded (a manifest larger than any).
Result<std::filesystem::path> find_ollama_model(std::string_view name,
                                                const std::filesystem::path& store);

/// The chat template that Ollama uses for the model, in the language of Go; empty without one.
/// Errors: the same.
Result<std::string> read_ollama_template(std::string_view name, const std::filesystem::path& store);

/// How Ollama generates with the model ({"temperature": 0.6, "stop": ["…"], …}); empty where it
/// says nothing. Errors: the same.
Result<std::string> read_ollama_parameters(std::string_view name,
                                           const std::filesystem::path& store);

}  // namespace hippocrypt::model
