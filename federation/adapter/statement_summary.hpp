#pragma once

#include "federation/adapter/adapter_statement.hpp"

namespace hippocrypt::federation {

struct StatementSummary {
  std::string status;
};
inline StatementSummary summarize(const AdapterStatement& history) {
  return {to_string(state_model(history).status)};
}

}  // namespace hippocrypt::federation
