#include "inference/session/trained_columns.hpp"

#include "inference/session/adapter_source.hpp"
#include "notes/note_file.hpp"
#include "records/runs/invocation.hpp"

namespace hippocrypt::app {

void take_trained_columns(const ModelOptions& model, const std::string& file, TrainedColumns wanted,
                          notes::ReadOptions& reading) {
  if (!reading.text.empty() && (wanted == TrainedColumns::input || !reading.answer.empty())) return;
  const auto found = with_base_model(model);
  if (!found || found->adapter.empty()) return;
  const auto config =
      config_with_notes_of((std::filesystem::absolute(found->adapter) / "..").lexically_normal());
  if (!config) return;
  const auto take = [&](const std::string& column, std::string& option) {
    if (option.empty() && !column.empty() && notes::has_column(file, reading, column))
      option = column;
  };
  for (const federation::HospitalConfig& hospital : config->hospitals) {
    take(hospital.note_fields.text, reading.text);
    if (wanted == TrainedColumns::input_and_answer)
      take(hospital.note_fields.answer, reading.answer);
  }
}

}  // namespace hippocrypt::app
