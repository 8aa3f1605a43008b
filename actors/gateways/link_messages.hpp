#pragma once
// What gateways say over a link, and what a link says to a gateway's actor.

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/send.hpp>
#include <string>
#include <utility>

#include "actors/messages.hpp"
#include "net/link/link.hpp"
#include "net/probe/answer.hpp"

namespace hippocrypt::actors {

/// net::Message::type; the body is a frame of protocol/core or federation/common. Numbers are part
/// of the format.
enum class LinkMessageType : std::uint16_t {
  welcome = 1,        ///< aggregator → hospital, first of all
  join = 2,           ///< hospital → aggregator
  deliver = 3,        ///< either way between them
  request = 4,        ///< hospital → blind server; net::Message::id is the reply's
  reply = 5,          ///< and back
  budget_report = 6,  ///< hospital → aggregator
  // 7 and 8 are the probes of net/probe.
  /// hospital → aggregator. The other way it is a `deliver`, which a hospital that knows no
  /// witnesses passes over.
  ledger_witness = 9,
  status_request = 10,  ///< hospital → aggregator, without a body and beside a run only
  status = 11,          ///< and back: JSON of a StudyStatus, not a frame
  /// hospital → aggregator: JSON of the history of the models that it uses, not a frame. It is sent
  /// only to an aggregator whose RunOrigin asks for it.
  used_models = 12
};

inline net::Message link_message(LinkMessageType type, const Frame& frame, std::uint64_t id = 0) {
  return {static_cast<std::uint16_t>(type), id, frame.bytes};
}

/// A session that does not take the message ends; one that is over tells so itself.
inline void send_or_close(net::Link& link, net::Lane lane, LinkMessageType type,
                          const Frame& frame) {
  const auto sent = link.send(lane, link_message(type, frame));
  if (!sent && sent.error().code != Errc::unavailable) link.close(sent.error().detail);
}

/// The reason with which a hospital that has all it needs closes its session. It is part of the
/// wire format, so it must not be reworded.
inline constexpr const char* hospital_is_done = "the hospital has the final adapter";

/// One call of net::LinkEvents.
struct LinkEvent {
  enum class Kind : std::uint8_t { up, message, down, cut, resumed, replaced, refused };
  Kind kind = Kind::up;
  std::size_t line = 0;                 ///< the relay's
  net::LinkPointer link = {};           ///< null: replaced, refused
  net::Inbound inbound = {};            ///< of a message
  Error reason{Errc::unavailable, {}};  ///< of down, cut, replaced and refused
  std::string address = {};             ///< of refused

  LinkMessageType type() const { return static_cast<LinkMessageType>(inbound.message.type); }
  Frame frame() const { return Frame{inbound.message.body}; }
};

/// Passes all calls on to `actor`, which must take a LinkEvent, and marks them with `line`. Probes
/// of the line are answered at once, but for an aggregator's: to send one breaks its rules.
class LinkRelay final : public net::LinkEvents {
 public:
  template <class Handle>
  explicit LinkRelay(const Handle& actor, std::size_t line = 0)
      : actor_{caf::actor_cast<caf::actor>(actor)}, line_{line} {}

  void on_up(const net::LinkPointer& link) override { tell({LinkEvent::Kind::up, line_, link}); }
  void on_message(const net::LinkPointer& link, net::Inbound message) override {
    const bool may_probe = link->peer().certificate.identity.role != net::Role::aggregator;
    if (may_probe && net::answer_probe(link, message)) return;
    tell({LinkEvent::Kind::message, line_, link, std::move(message)});
  }
  void on_down(const net::LinkPointer& link, const Error& reason) override {
    tell({LinkEvent::Kind::down, line_, link, {}, reason});
  }
  void on_cut(const net::LinkPointer& link, const Error& reason) override {
    tell({LinkEvent::Kind::cut, line_, link, {}, reason});
  }
  void on_resumed(const net::LinkPointer& link) override {
    tell({LinkEvent::Kind::resumed, line_, link});
  }
  void on_replaced(const Error& reason) override {
    tell({LinkEvent::Kind::replaced, line_, nullptr, {}, reason});
  }
  void on_refused(const std::string& address, const Error& reason) override {
    tell({LinkEvent::Kind::refused, line_, nullptr, {}, reason, address});
  }

 private:
  void tell(LinkEvent event) { caf::anon_send(actor_, std::move(event)); }

  const caf::actor actor_;
  const std::size_t line_;
};

}  // namespace hippocrypt::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(hippocrypt::actors::LinkEvent)
