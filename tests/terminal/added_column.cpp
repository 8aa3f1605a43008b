// The program with one more column about each mention, which is added here and nowhere else.
// `api RUN JUDGE TERMINOLOGY TEXT` prints what the C++ API gives instead of running a command.

#include <iostream>
#include <nlohmann/json.hpp>

#include "cli/commands/command_table.hpp"
#include "clinical/writers/mention_columns.hpp"
#include "hippocrypt/model.hpp"

namespace hippocrypt {
namespace {

app::Cell text_before(const notes::Mention& mention, const app::NoteResult& result) {
  return result.text.substr(0, mention.span().begin);
}

int print_through_api(std::span<char*> words) {
  Model model = Model::open({.run = words[0], .assertion = words[1], .codes = words[2]}).value();
  const std::vector<FactMention> mentions = model.extract(words[3]).value();
  for (const FactMention& mention : mentions) {
    const auto& [kind, value, begin, end, confidence] = mention;
    std::cout << nlohmann::json{{"first_members", {kind, value, begin, end, confidence > 0}},
                                {"assertion", mention.assertion},
                                {"code", mention.code.value_or(CodeMatch{}).code},
                                {"columns", mention.columns}}
              << '\n';
  }
  return 0;
}

}  // namespace
}  // namespace hippocrypt

int main(int argc, char** argv) {
  hippocrypt::app::mention_columns().push_back(
      {"before", R"({"type": "string"})", hippocrypt::text_before});
  const std::span words{argv, static_cast<std::size_t>(argc)};
  if (words.size() == 6 && std::string_view{words[1]} == "api")
    return hippocrypt::print_through_api(words.subspan(2));
  return hippocrypt::cli::run_command(argc, argv);
}
