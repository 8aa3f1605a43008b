#pragma once
// What a link says to a gateway's actor.

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/send.hpp>
#include <string>
#include <utility>

#include "actors/gateways/link_protocol.hpp"
#include "actors/messages.hpp"
#include "base/net/link/link.hpp"
#include "base/net/probe/answer.hpp"

namespace hippocrypt::actors {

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
