#include "inference/session/trained_columns.hpp"

#include "inference/session/adapter_source.hpp"
#include "notes/note_file.hpp"
#include "records/runs/invocation.hpp"

namespace hippocrypt::app {

void take_trained_column(const ModelOptions& model, const std::string& file,
                         std::string notes::ReadOptions::*option, notes::ReadOptions& reading) {
  if (!(reading.*option).empty()) return;
  const auto found = with_base_model(model);
  if (!found || found->adapter.empty()) return;
  const auto config =
      config_with_notes_of((std::filesystem::absolute(found->adapter) / "..").lexically_normal());
  if (!config) return;
  for (const federation::HospitalConfig& hospital : config->hospitals) {
    const std::string& column = hospital.note_fields.*option;
    if (column.empty() || !notes::has_column(file, reading, column)) continue;
    reading.*option = column;
    return;
  }
}

}  // namespace hippocrypt::app
