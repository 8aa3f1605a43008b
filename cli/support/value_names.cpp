// Names the values of flags and arguments in help.

#include <algorithm>
#include <string_view>

#include "base/text.hpp"
#include "cli/support/help.hpp"

namespace hippocrypt::cli {
namespace {

/// Lists the flags and arguments, between spaces, whose value is called `name`. An entry
/// "COMMAND:FLAG" or "COMMAND/SUBCOMMAND:FLAG" holds for that command alone, and wins over "FLAG".
struct ValueName {
  std::string_view name, options;
};

constexpr ValueName value_names[] = {
    {"FILE",
     " --output --certificate --key --password-file --config --events --png --svg --gguf "
     "--schema --tokenizer --frequencies --in --reference --ledger --seed-file --report --site "
     "--record-request --data --prompt-file --conversation request init:--federation "
     "eval/perplexity:--text "},
    {"DIR",
     " --runs --adapter --versus --authority --home --hint-cache --peft --i2b2 --allow "
     "compare:--output merge:--output embed:--output pretrain:--output model/convert:--output "
     "model/client-part:--output "},
    {"PATH", " --notes input target "},
    {"RUN", " --run --resume --finish --from-adapter "},
    {"MODEL", " --model model/download:name "},
    {"BACKEND", " --backend "},
    {"KEY=VALUE", " --set "},
    {"COLUMN", " --text --patient --note --split "},
    {"NAME",
     " --name --hospital --federation --params --architecture --kind --form --speciality "
     "--reference-speciality --measures --format "},
    {"TYPE", " --dtype "},
    {"PROMPT", " --prompt --message --system "},
    {"SENTENCE", " demo:--text "},
    {"TOKEN", " --special "},
    {"HOST", " --address --dns "},
    {"HOST[:PORT]", " --aggregator --server "},
    {"PORT", " --port --metrics-port "},
    {"EPSILON", " --epsilon --target-epsilon --budget "},
    {"SIGMA", " --noise-multiplier "},
    {"DELTA", " --delta "},
    {"FRACTION", " --sampling-rate --heldout --invented --strength --top-p "},
    {"MBIT/S", " --bandwidth "},
    {"SECONDS", " --farewell "},
    {"N", " --patients --rounds deidentify:--notes "},
};

std::string listed_name(const std::string& option) {
  for (const ValueName& entry : value_names) {
    if (entry.options.find(' ' + option + ' ') != std::string_view::npos) {
      return std::string{entry.name};
    }
  }
  return {};
}

}  // namespace

std::string value_name(const CLI::App& command, const CLI::Option& option) {
  // CLI11 writes the type, then a colon before each check: "TEXT:{csv,json}", "UINT:POSITIVE".
  const std::string type = option.get_type_name();
  std::string own = type.substr(0, type.find(':'));
  const bool is_whole = own == "UINT" || own == "INT";
  if (!is_whole && own != "FLOAT" && own != "TEXT") return own;
  if (const auto choices = type.find('{'); choices != std::string::npos) {
    return type.substr(choices, type.find('}') + 1 - choices);
  }
  std::string path = full_name(command);
  path.erase(0, path.find(' ') + 1);
  std::replace(path.begin(), path.end(), ' ', '/');
  for (const std::string& key : {path + ':' + option.get_name(), option.get_name()}) {
    if (std::string name = listed_name(key); !name.empty()) return name;
  }
  if (own != "TEXT") return is_whole ? "N" : "NUMBER";
  return upper(option.get_single_name());
}

}  // namespace hippocrypt::cli
