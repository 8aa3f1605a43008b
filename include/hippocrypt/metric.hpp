#pragma once
// A measure of quality that a program adds to the held-out loss.

#include <span>
#include <string>

#include "hippocrypt/note_source.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

class Model;

/// A number computed from a model and a hospital's held-out notes; see RunOptions::metrics.
///
/// A metric stays at the hospital. It is evaluated for the adapter that the run started from and
/// for the final one, but only once the run has ended, and with local compute. So no other party
/// sees its values, its errors or the time it takes. Its values are not differentially private.
/// A run that gives an encoder its first head has no value for its start.
class Metric {
 public:
  virtual ~Metric() = default;

  /// Returns the name that its values have in the run's events.
  virtual std::string name() const = 0;

  /// Returns the value for `model`, which is the base model with an adapter. `heldout` holds one
  /// hospital's held-out notes, de-identified if privacy.deidentify is set. An error, an exception
  /// or a value that is not finite becomes a warning, and does not fail the run.
  virtual Result<double> evaluate(Model& model, std::span<const Note> heldout) = 0;
};

}  // namespace hippocrypt
