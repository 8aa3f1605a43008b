#pragma once

#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
using privacy::claim_line;
}
