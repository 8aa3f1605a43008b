#include "app/settings/network/status_request.hpp"

#include <fmt/format.h>

#include <condition_variable>
#include <mutex>

#include "actors/gateways/link_protocol.hpp"
#include "app/settings/network/site_endpoints.hpp"
#include "app/settings/shared_settings.hpp"
#include "app/settings/written_changes.hpp"
#include "base/net/identity/revoked.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::chrono::seconds status_patience{25};

class StatusRequest final : public net::LinkEvents {
 public:
  void on_up(const net::LinkPointer& link) override {
    actors::send_or_close(*link, net::Lane::data, actors::LinkMessageType::status_request,
                          actors::Frame{SharedBytes{Bytes{}}});
  }
  void on_message(const net::LinkPointer& /*link*/, net::Inbound inbound) override {
    if (inbound.message.type != static_cast<std::uint16_t>(actors::LinkMessageType::status)) return;
    const ByteView body = *inbound.message.body;
    finish(actors::decode_study_status({reinterpret_cast<const char*>(body.data()), body.size()}));
  }
  void on_down(const net::LinkPointer& /*link*/, const Error& reason) override { fail(reason); }
  void on_refused(const std::string& /*address*/, const Error& reason) override { fail(reason); }

  Result<actors::StudyStatus> wait() {
    std::unique_lock lock{mutex_};
    if (finished_.wait_for(lock, status_patience, [this] { return result_.has_value(); }))
      return *result_;
    return Error{Errc::unavailable, "the aggregator did not answer in time; try again later"};
  }

 private:
  void fail(const Error& reason) {
    if (net::is_revocation(reason)) return finish(actors::revoked_hospital_error());
    finish(Error{Errc::unavailable, "the aggregator does not answer (" + reason.detail +
                                        "); it listens only while it holds a run"});
  }
  void finish(Result<actors::StudyStatus> result) {
    const std::lock_guard lock{mutex_};
    if (!result_) result_ = std::move(result);
    finished_.notify_all();
  }

  std::mutex mutex_;
  std::condition_variable finished_;
  std::optional<Result<actors::StudyStatus>> result_;
};

}  // namespace

Result<actors::StudyStatus> request_status(const federation::SiteFile& site) {
  auto options = connector_options(site.tls, site.hospital.aggregator, net::Role::aggregator);
  options.is_beside = true;
  const auto request = std::make_shared<StatusRequest>();
  HIPPOCRYPT_TRY(const auto connector, net::Connector::start(std::move(options), request));
  return request->wait();
}

Error with_offered_changes(Error error, const federation::SiteFile& site) {
  if (error.reason != ErrorReason::other_settings) return error;
  const auto own = Document::load(site.federation, {});
  const auto status = request_status(site);
  if (!own || !status) return error;
  const auto offered = parse_shared_settings(status->settings);
  if (!offered) return error;
  const auto changes = offered_changes(*own, *offered);
  if (changes.empty()) return error;
  const ChangeWords words = change_words(changes, " = ");
  return federation::other_settings_error(words.after, words.before);
}

}  // namespace hippocrypt::app
