#include "cli/commands/init_partition.hpp"

#include "app/common/text_wrap.hpp"
#include "cli/commands/init_report.hpp"
#include "cli/support/output.hpp"
#include "federation/client/data/run_notes.hpp"
#include "federation/common/settings/tables.hpp"

namespace hippocrypt::cli {
namespace {

Result<federation::Partition> partition_of_file(const federation::FederationConfig& config,
                                                const std::string& file) {
  auto partitions = federation::RunNotes{config}.partitions();
  if (partitions) return std::move(partitions->front());
  std::error_code ignored;
  std::filesystem::remove(file, ignored);
  return partitions.error();
}

}  // namespace

void add_partition_flags(CLI::App& command, PartitionAnswers& partition) {
  command
      .add_option("--hospitals", partition.hospitals,
                  "Number of simulated hospitals that divide one table; a patient stays whole")
      ->check(CLI::Range(std::size_t{2}, std::size_t{federation::most_hospitals}));
  command
      .add_option("--partition-by", partition.column,
                  "Column that divides the table; each value goes to one simulated hospital")
      ->type_name("COLUMN");
  command
      .add_option("--dirichlet", partition.dirichlet,
                  "Concentration of a Dirichlet label skew over that column, as in Flower; 100 is "
                  "nearly even, 0.1 very uneven")
      ->type_name("ALPHA");
}

Status check_partition(const StudyAnswers& answers, std::size_t sources, bool names_hospitals) {
  const PartitionAnswers& partition = answers.partition;
  const auto refused = [](const char* why) { return Error{Errc::invalid_config, why}; };
  if (!partition.is_asked()) return {};
  if (!partition.dirichlet.empty() && (partition.column.empty() || partition.hospitals == 0))
    return refused("--dirichlet needs --partition-by COLUMN and --hospitals N; give all three");
  if (sources != 1) return refused("simulated hospitals divide one table; give --notes once");
  if (names_hospitals || !answers.is_practice || answers.is_internal) {
    return refused(
        "only synthetic or public notes can be divided among simulated hospitals; give --practice, "
        "and neither --hospital nor --internal");
  }
  return {};
}

Result<federation::FederationConfig> settle_partition(
    StudyAnswers& answers, bool derives_patients, federation::FederationConfig config,
    const std::function<Result<federation::FederationConfig>()>& write) {
  if (answers.partition.hospitals == 0) {
    HIPPOCRYPT_TRY(const auto undivided, partition_of_file(config, answers.output));
    answers.partition.hospitals = undivided.values().size();
    HIPPOCRYPT_TRY(config, write());
  }
  HIPPOCRYPT_TRY(const auto partition, partition_of_file(config, answers.output));
  print_task_summary(wrap_text(partition.sentence()) + partition.table());
  print_notices(federation::partition_warnings({partition}));
  if (!derives_patients) return config;
  answers.patients = std::to_string(partition.largest_part());
  return write();
}

}  // namespace hippocrypt::cli
