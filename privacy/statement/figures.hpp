#pragma once
// Rounds privacy figures for people, always towards the weaker claim.

#include <string>

namespace hippocrypt::privacy {

/// Rounds up to four decimals, or to fewer where a line has no room. Returns "infinite" for
/// infinity, and "-" for NaN.
std::string epsilon_text(double epsilon, int decimals = 4);

/// Rounds up to four significant digits.
std::string delta_text(double delta);

}  // namespace hippocrypt::privacy
