#include "federation/report/prometheus_page.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/replace_all.hpp"

namespace hippocrypt::federation::metrics {
namespace {

std::string label(const std::string& text) {
  const std::string doubled = replace_all(text, "\\", "\\\\");
  return replace_all(replace_all(doubled, "\"", "\\\""), "\n", "\\n");
}

std::string number(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  return fmt::format("{}", value);
}

class Page {
 public:
  void family(const char* name, const char* type, const char* help) {
    name_ = name;
    text_ += fmt::format("# HELP {} {}\n# TYPE {} {}\n", name, help, name, type);
  }
  void sample(double value) { text_ += fmt::format("{} {}\n", name_, number(value)); }
  void sample(const char* key, const std::string& label_value, double value) {
    text_ += fmt::format("{}{{{}=\"{}\"}} {}\n", name_, key, label(label_value), number(value));
  }
  void single(const char* name, const char* type, const char* help, double value) {
    family(name, type, help);
    sample(value);
  }
  std::string take() { return std::move(text_); }

 private:
  const char* name_ = "";
  std::string text_;
};

}  // namespace

void PrometheusPage::add(const Event& event) {
  const std::lock_guard lock{mutex_};
  attendance_.add(event);
  if (const auto* start = std::get_if<RunStart>(&event)) return take(*start);
  if (const auto* round = std::get_if<Round>(&event)) return take(*round);
  if (const auto* hospital = std::get_if<Hospital>(&event)) return take(*hospital);
}

void PrometheusPage::take(const RunStart& event) {
  start_ = event;
  for (const auto& [name, budget] : event.budgets) sites_[name].budget = budget;
  if (event.first_round > 1 && completed_ == 0) completed_ = event.first_round - 1;
}

void PrometheusPage::take(const Round& event) {
  last_ = event;
  ++(event.is_closed() ? completed_ : voided_);
  if (std::isfinite(event.seconds)) seconds_sum_ += event.seconds;
  bytes_up_ += event.bytes_up;
  bytes_down_ += event.bytes_down;
  for (const auto& [name, absence] : event.absent) ++absences_[absence.cause];
}

void PrometheusPage::take(const Hospital& event) {
  Site& site = sites_[event.hospital];
  if (std::isfinite(event.epsilon)) site.epsilon = event.epsilon;
  if (!std::isnan(event.collusion_epsilon)) site.collusion_epsilon = event.collusion_epsilon;
  if (!std::isnan(event.budget)) site.budget = event.budget;
  site.bytes_up += event.bytes_up;
  site.bytes_down += event.bytes_down;
}

void PrometheusPage::report(const std::string& hospital, double epsilon, double collusion_epsilon) {
  const std::lock_guard lock{mutex_};
  sites_[hospital].epsilon = epsilon;
  sites_[hospital].collusion_epsilon = collusion_epsilon;
}

std::string PrometheusPage::text(std::uint64_t resident_bytes) const {
  const std::lock_guard lock{mutex_};
  Page page;
  const auto each_site = [&](const char* name, const char* type, const char* help, auto value) {
    page.family(name, type, help);
    for (const auto& [hospital, site] : sites_) {
      page.sample("hospital", hospital, static_cast<double>(value(site, attendance_.of(hospital))));
    }
  };
  const auto real = [](auto value) { return static_cast<double>(value); };
  page.single("hippocrypt_up", "gauge", "1 while the run is under way.", 1);
  page.family("hippocrypt_run_info", "gauge", "The run that this page is about.");
  page.sample("run", run_, 1);
  page.single("hippocrypt_rounds_planned", "gauge", "Planned rounds of the run.",
              start_.rounds_planned);
  page.single("hippocrypt_rounds_completed_total", "counter",
              "Rounds that produced a new global adapter.", real(completed_));
  page.single("hippocrypt_rounds_void_total", "counter",
              "Attempts at rounds that produced no new adapter.", real(voided_));
  page.single("hippocrypt_round_seconds", "gauge", "Duration of the last attempt of a round.",
              last_.seconds);
  page.single("hippocrypt_rounds_seconds_total", "counter", "Duration of all attempts together.",
              seconds_sum_);
  page.single("hippocrypt_contributors", "gauge", "Hospitals in the sum of the last round.",
              real(last_.contributed.size()));
  page.family("hippocrypt_absences_total", "counter", "Rounds that hospitals missed, by cause.");
  for (const auto& [cause, count] : absences_) page.sample("cause", cause, real(count));
  page.family("hippocrypt_federation_bytes_total", "counter",
              "Bytes of adapters and updates between hospitals and aggregator.");
  page.sample("direction", "up", real(bytes_up_));
  page.sample("direction", "down", real(bytes_down_));
  page.single("hippocrypt_training_loss", "gauge", "Mean training loss of the last round.",
              last_.loss);
  each_site("hippocrypt_epsilon", "gauge", "Privacy spent on the hospital's patients.",
            [](const Site& site, const Attendance&) { return site.epsilon; });
  if (!std::ranges::all_of(
          sites_, [](const auto& one) { return std::isnan(one.second.collusion_epsilon); })) {
    each_site("hippocrypt_collusion_epsilon", "gauge",
              "Privacy spent if all other hospitals collude.",
              [](const Site& site, const Attendance&) { return site.collusion_epsilon; });
  }
  each_site("hippocrypt_epsilon_budget", "gauge", "Largest epsilon that the hospital allows.",
            [](const Site& site, const Attendance&) { return site.budget; });
  each_site("hippocrypt_hospital_rounds_total", "counter",
            "Rounds that the hospital contributed to.",
            [](const Site&, const Attendance& one) { return one.counted.size(); });
  each_site("hippocrypt_hospital_late_rounds_total", "counter",
            "Rounds in which the hospital missed a deadline.",
            [](const Site&, const Attendance& one) { return one.late.size(); });
  each_site("hippocrypt_hospital_round_seconds", "gauge", "Duration of the hospital's last round.",
            [](const Site&, const Attendance& one) { return one.seconds; });
  if (std::ranges::any_of(sites_, [this](const auto& one) {
        return attendance_.of(one.first).is_connected.has_value();
      })) {
    each_site("hippocrypt_hospital_connected", "gauge",
              "1 while the hospital is connected to the aggregator.",
              [](const Site&, const Attendance& one) { return one.is_connected.value_or(false); });
  }
  each_site("hippocrypt_hospital_sent_bytes_total", "counter", "Bytes to the blind server.",
            [](const Site& site, const Attendance&) { return site.bytes_up; });
  each_site("hippocrypt_hospital_received_bytes_total", "counter", "Bytes from the blind server.",
            [](const Site& site, const Attendance&) { return site.bytes_down; });
  page.single("process_resident_memory_bytes", "gauge", "Resident memory of the process.",
              real(resident_bytes));
  return page.take();
}

}  // namespace hippocrypt::federation::metrics
