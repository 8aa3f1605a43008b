// Divides one table among simulated hospitals.

#include "app/common/text_wrap.hpp"
#include "app/drafting/steps.hpp"
#include "federation/client/data/run_notes.hpp"

namespace hippocrypt::app {

Status check_partition(const DraftOptions& options) {
  const PartitionOptions& partition = options.partition;
  const auto refused = [](const char* why) { return Error{Errc::invalid_config, why}; };
  if (!partition.is_asked()) return {};
  if (!partition.dirichlet.is_open() && (partition.column.empty() || partition.hospitals == 0))
    return refused("--dirichlet needs --partition-by COLUMN and --hospitals N; give all three");
  if (options.notes.size() != 1)
    return refused("simulated hospitals divide one table; give --notes once");
  if (!options.hospitals.empty() || !options.is_practice || options.is_internal) {
    return refused(
        "only synthetic or public notes can be divided among simulated hospitals; give --practice, "
        "and neither --hospital nor --internal");
  }
  return {};
}

Result<Draft> settle_partition(DraftOptions& options, bool derives_patients, Draft draft,
                               const Redraft& redraft, const Dialogue& user, NotesSurvey& survey) {
  if (!options.partition.is_asked()) return draft;
  if (options.partition.hospitals == 0) {
    HIPPOCRYPT_TRY(const auto undivided, federation::RunNotes{draft.config}.partitions());
    options.partition.hospitals = undivided.front().values().size();
    HIPPOCRYPT_TRY(draft, redraft());
  }
  HIPPOCRYPT_TRY(const auto partitions, federation::RunNotes{draft.config}.partitions());
  const federation::Partition& partition = partitions.front();
  survey.partition = wrap_text(partition.sentence()) + partition.table();
  user.note_all(federation::partition_warnings(partitions));
  if (!derives_patients) return draft;
  options.patients = DraftNumber::counted(partition.largest_part());
  return redraft();
}

}  // namespace hippocrypt::app
