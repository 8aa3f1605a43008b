#include "app/inference/serve/service_metrics.hpp"

#include <fmt/format.h>

#include "base/resident_memory.hpp"

namespace hippocrypt::app {

void ServiceMetrics::count(const std::string& route, int status) {
  const std::lock_guard lock{mutex_};
  ++requests_[{route, status}];
}

void ServiceMetrics::observe(double seconds) {
  const std::lock_guard lock{mutex_};
  for (std::size_t i = 0; i < bounds.size(); ++i) {
    if (seconds <= bounds[i]) ++within_[i];
  }
  ++observed_;
  seconds_ += seconds;
}

std::string ServiceMetrics::page(const ServedWork& work, std::size_t open_requests) const {
  std::string text, family;
  const auto begin = [&](const char* name, const char* type, const char* help) {
    family = std::string{"hippocrypt_serve_"} + name;
    text += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", family, help, type);
  };
  const auto sample = [&](const std::string& suffix, auto value) {
    text += fmt::format("{}{} {}\n", family, suffix, value);
  };
  const auto single = [&](const char* name, const char* type, const char* help, auto value) {
    begin(name, type, help);
    sample("", value);
  };
  single("notes_total", "counter", "Notes that the model has read.", work.notes);
  single("batches_total", "counter", "Batches that the model has computed.", work.batches);
  single("waiting_notes", "gauge", "Notes that wait for a batch.", work.waiting_notes);
  single("open_requests", "gauge", "Accepted requests without an answer yet.", open_requests);
  single("resident_bytes", "gauge", "Memory of the process.", resident_bytes());
  const std::lock_guard lock{mutex_};
  begin("requests_total", "counter", "Requests by route and status code.");
  for (const auto& [key, number] : requests_)
    sample(fmt::format(R"({{route="{}",code="{}"}})", key.first, key.second), number);
  begin("request_seconds", "histogram", "Time that a request's notes wait and are computed.");
  for (std::size_t i = 0; i < bounds.size(); ++i)
    sample(fmt::format(R"(_bucket{{le="{}"}})", bounds[i]), within_[i]);
  sample(R"(_bucket{le="+Inf"})", observed_);
  sample("_sum", seconds_);
  sample("_count", observed_);
  return text;
}

}  // namespace hippocrypt::app
