// Codes each line of a file on one thread, for terminology.py.

#include <chrono>
#include <ctime>
#include <fstream>
#include <iostream>

#include "clinical/terms/terminology.hpp"

int main(int count, char** words) {  // NOLINT(bugprone-exception-escape)
  const auto fail = [](const std::string& why) {
    std::cerr << why << '\n';
    return 1;
  };
  if (count < 4) return fail("usage: match-terms TABLE CACHE MENTIONS [DOMAIN_OR_VOCABULARY...]");
  const auto began = std::chrono::steady_clock::now();
  const auto terms = hippocrypt::task::Terminology::open(words[1], words[2]);
  if (!terms) return fail(terms.error().detail);
  const auto filter = terms->filter({words + 4, words + count});
  if (!filter) return fail(filter.error().detail);
  const std::chrono::duration<double> opening = std::chrono::steady_clock::now() - began;
  const auto processor_seconds = [] { return static_cast<double>(std::clock()) / CLOCKS_PER_SEC; };
  const double opened = processor_seconds();

  std::ifstream mentions{words[3]};
  for (std::string mention; std::getline(mentions, mention);) {
    const auto match = terms->match(mention, *filter).value_or(hippocrypt::CodeMatch{});
    std::cout << match.code << '\t' << match.score << '\n';
  }
  std::cout << terms->term_count() << ' ' << opening.count() << ' ' << opened << ' '
            << processor_seconds() - opened << '\n';
}
