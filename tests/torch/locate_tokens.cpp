// Serves compare_tokenizers.py. It reads one JSON string a line, and writes for each a list with
// every token's id, first character, end and word. The seconds in the tokenizer go to stderr.

#include <chrono>
#include <iostream>

#include "base/characters.hpp"
#include "model/files/json.hpp"
#include "model/tokenizer/folder_tokenizer.hpp"

int main(int count, char** arguments) try {
  namespace model = hippocrypt::model;
  using hippocrypt::is_utf8_continuation;
  HIPPOCRYPT_CHECK(count == 2, "usage: locate_tokens FOLDER");
  std::ios::sync_with_stdio(false);
  const auto tokenizer = model::read_folder_tokenizer(arguments[1]);
  HIPPOCRYPT_CHECK(tokenizer.has_value(), to_string(tokenizer.error()));
  std::chrono::duration<double> spent{};
  for (std::string line; std::getline(std::cin, line);) {
    const auto text = model::parse_json(line, "stdin").value().get<std::string>();
    const auto start = std::chrono::steady_clock::now();
    const auto tokens = tokenizer->locate(text, {.add_special = true}).value();
    spent += std::chrono::steady_clock::now() - start;
    std::vector<std::size_t> before{0};
    for (const char c : text) before.push_back(before.back() + (is_utf8_continuation(c) ? 0 : 1));
    const char* separator = "";
    std::cout << '[';
    for (const model::LocatedToken& token : tokens) {
      std::cout << separator << token.id << ',' << before[token.begin] << ',' << before[token.end]
                << ',' << static_cast<std::int32_t>(token.word);
      separator = ",";
    }
    std::cout << "]\n";
  }
  std::cerr << spent.count() << '\n';
} catch (...) {
  std::cerr << "each line must be a JSON string\n";
  return 1;
}
