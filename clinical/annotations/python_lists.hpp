#pragma once
// Reads the lists that Python has printed.

#include <string>
#include <string_view>

namespace hippocrypt::notes {

/// Returns JSON for a list as pandas writes it into a cell: [(0, 4, 'Drug')] or ['a' 'b'].
std::string json_of_python(std::string_view rest);

}  // namespace hippocrypt::notes
