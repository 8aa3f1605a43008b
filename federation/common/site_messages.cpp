#include "federation/common/site_messages.hpp"

namespace hippocrypt::federation {

Status BudgetStatement::validate() const {
  if (epsilon >= 0 && delta >= 0 && delta <= 1) return {};  // NaN fails every comparison
  return Error{Errc::malformed, "epsilon must be 0 or more, and delta from 0 to 1"};
}

Status LedgerWitness::validate() const {
  if (sealed.size() <= max_witness_bytes) return {};
  return Error{Errc::malformed, "a ledger witness of " + std::to_string(sealed.size()) +
                                    " bytes; the limit is " + std::to_string(max_witness_bytes)};
}

Status check_settings(const Welcome& welcome, const FederationConfig& own) {
  const auto differs = first_difference(welcome.settings, agreed_settings(own));
  if (!differs) return {};
  return other_settings_error(differs->key + " = " + differs->first, differs->second);
}

Bytes statement_bytes(const BudgetStatement& statement) {
  ByteWriter writer;
  write_text(writer, "hippocrypt budget statement 1");
  write_text(writer, statement.hospital);
  write_text(writer, statement.run);
  writer.write(statement.round);
  writer.write(statement.epsilon);
  writer.write(statement.delta);
  writer.write(statement.steps);
  write_text(writer, statement.unit);
  return std::move(writer).take();
}

}  // namespace hippocrypt::federation
