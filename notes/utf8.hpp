#pragma once

#include "base/utf8.hpp"

namespace hippocrypt::notes {

using hippocrypt::shown;

}  // namespace hippocrypt::notes
