// The versions of the rules that find a note's structure. Trained heads depend on them, so a
// released version never changes.
#pragma once

#include <cstdint>

namespace hippocrypt::notes {

enum class StructureRules : std::uint8_t { first = 1, second, third, newest = third };

}  // namespace hippocrypt::notes
