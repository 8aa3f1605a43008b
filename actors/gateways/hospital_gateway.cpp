#include "actors/gateways/hospital_gateway.hpp"

#include <caf/all.hpp>
#include <optional>
#include <utility>

#include "actors/actor_threads.hpp"
#include "actors/observer.hpp"
#include "federation/common/round_messages.hpp"
#include "federation/common/sender.hpp"
#include "federation/common/site_messages.hpp"
#include "federation/secagg/common/signatures.hpp"

namespace hippocrypt::actors {
namespace {

using Self = HospitalGatewayActor::pointer;

/// What a gateway works with.
struct Peer {
  net::LinkPointer link;
  HospitalIngress::Parts parts;
  std::shared_ptr<DoneHospitals> done;  ///< gets its name once all that it said was passed on

  const net::CertificateFacts& certificate() const { return link->peer().certificate; }
};

const std::string& name_of(const net::LinkPointer& link) {
  return link->peer().certificate.identity.name;
}

/// The hospital breaks the rules: its session ends.
void refuse(const Peer& peer, const std::string& what) {
  tell_note(peer.parts.observer, "aggregator",
            Notice::info("message_refused", "refused " + name_of(peer.link) + ": " + what));
  peer.link->close(what);
}

/// Nobody but the holder of its certificate speaks for a hospital. Errors: those of sender_of,
/// mismatch.
Status check_sender(const Peer& peer, ByteView frame) {
  HIPPOCRYPT_TRY(const auto sender, federation::sender_of(frame));
  if (sender == name_of(peer.link)) return {};
  return Error{Errc::mismatch, "it sent a message in the name of " + sender};
}

/// The observer hears what the hospital has signed. Errors: mismatch (no key, another one's
/// signature).
Status pass_on_budget(const Peer& peer, ByteView frame) {
  HIPPOCRYPT_TRY(const auto statement, federation::decode<federation::BudgetStatement>(frame));
  const auto& key = peer.certificate().signing_key;
  const bool is_its_own =
      key && federation::secagg::is_signed_by(*key, federation::statement_bytes(statement),
                                              statement.signature);
  if (!is_its_own) {
    return Error{Errc::mismatch, "its budget statement is not signed with its key"};
  }
  tell(peer.parts.observer, statement);
  return {};
}

/// What was kept for the hospital; empty the first time. Nothing where none are kept.
std::optional<Frame> kept_witness(const Peer& peer) {
  if (!peer.parts.witnesses) return std::nullopt;
  const auto& identity = peer.certificate().identity;
  auto sealed = peer.parts.witnesses->of(net::to_uri(identity));
  if (sealed) return frame_of(federation::LedgerWitness{identity.name, std::move(*sealed)});
  tell_note(peer.parts.observer, identity.name,
            Notice::info("ledger_witness",
                         "its ledger witness cannot be read: " + to_string(sealed.error())));
  return std::nullopt;
}

void keep_witness(const Peer& peer, const Frame& frame) {
  const auto witness = federation::decode<federation::LedgerWitness>(*frame.bytes);
  if (!witness || !peer.parts.witnesses) return;
  const auto& identity = peer.certificate().identity;
  const Status kept = peer.parts.witnesses->keep(net::to_uri(identity), witness->sealed);
  if (kept) return;
  tell_note(peer.parts.observer, identity.name,
            Notice::info("ledger_witness",
                         "its ledger witness could not be saved: " + to_string(kept.error())));
}

/// A message that has come; its credit goes with the copy that waits for the answer.
void on_inbound(Self self, const Peer& peer, const LinkEvent& message) {
  const Frame frame = message.frame();
  if (message.type() == LinkMessageType::used_models && peer.parts.origin) {
    const Status kept = peer.parts.origin->add_report(*frame.bytes);
    if (!kept) refuse(peer, kept.error().detail);
    return;
  }
  const bool is_budget = message.type() == LinkMessageType::budget_report;
  auto status = check_sender(peer, *frame.bytes);
  if (status && is_budget) status = pass_on_budget(peer, *frame.bytes);
  if (!status) return refuse(peer, status.error().detail);
  const auto let_go = [message] {};
  const auto aggregator_gone = [message](const caf::error&) {};
  if (message.type() == LinkMessageType::join) {
    self->request(peer.parts.aggregator, caf::infinite, join_atom::value,
                  caf::actor_cast<HospitalActor>(self), frame)
        .then(let_go, aggregator_gone);
  } else if (message.type() == LinkMessageType::deliver) {
    self->request(peer.parts.aggregator, caf::infinite, deliver_atom::value, frame)
        .then(let_go, aggregator_gone);
  } else if (message.type() == LinkMessageType::ledger_witness) {
    keep_witness(peer, frame);
  } else if (!is_budget) {
    refuse(peer, "it sent a message of type " + std::to_string(message.inbound.message.type) +
                     ", which no hospital sends");
  }
}

void on_end(Self self, const Peer& peer, const Error& reason) {
  // The wire carries only a sentence, and released hospitals send this one.
  const bool is_done =
      reason.code == Errc::cancelled && reason.detail.find(hospital_is_done) != std::string::npos;
  if (is_done) peer.done->insert(name_of(peer.link));
  self->quit(is_done ? caf::exit_reason::normal : caf::exit_reason::remote_link_unreachable);
}

/// Lives as long as the session; the aggregator's actor sees it end. A hospital that speaks for
/// another, or says what no hospital says, loses its session. A message's credit is kept until the
/// aggregator's actor has dealt with it.
HospitalGatewayActor::behavior_type hospital_gateway(Self self, const Peer& peer) {
  const auto send = [link = peer.link](LinkMessageType type, const Frame& frame) {
    send_or_close(*link, net::Lane::data, type, frame);
  };
  // A hospital that has lost its account must learn that before it opens a new one.
  if (const auto witness = kept_witness(peer)) send(LinkMessageType::deliver, *witness);
  send(LinkMessageType::welcome, peer.parts.welcome);
  const auto send_origin = [send, origin = peer.parts.origin,
                            sent = std::make_shared<std::shared_ptr<const Bytes>>()] {
    const auto document = origin ? origin->document() : nullptr;
    if (std::exchange(*sent, document) != document)
      send(LinkMessageType::deliver, frame_of(federation::RunOrigin{*document}));
  };
  send_origin();
  return {
      [send, send_origin](deliver_atom, const Frame& frame) {
        send_origin();
        send(LinkMessageType::deliver, frame);
      },
      [](join_atom) {},
      [self, peer](const LinkEvent& event) {
        if (event.kind == LinkEvent::Kind::down) return on_end(self, peer, event.reason);
        on_inbound(self, peer, event);
      },
  };
}

}  // namespace

HospitalIngress::~HospitalIngress() {
  for (const auto& [link, gateway] : gateways_) {
    link->close("the aggregator ended");
    end_actors(gateway);
  }
}

void HospitalIngress::tell(const net::LinkPointer& link, const Notice& notice) const {
  tell_note(parts_.observer, name_of(link), notice);
}

HospitalGatewayActor HospitalIngress::gateway_of(const net::LinkPointer& link) const {
  const std::lock_guard lock{mutex_};
  const auto found = gateways_.find(link);
  return found != gateways_.end() ? found->second : HospitalGatewayActor{};
}

void HospitalIngress::on_up(const net::LinkPointer& link) {
  if (link->peer().is_beside) {
    tell(link,
         Notice::info("check_connected", "connected for a check from " + link->peer().address));
    // With it the hospital sees whether its settings are the run's.
    const auto message = link_message(LinkMessageType::welcome, parts_.welcome);
    return static_cast<void>(link->send(net::Lane::data, message).has_value());
  }
  {
    const std::lock_guard lock{mutex_};
    gateways_[link] = parts_.system.spawn(hospital_gateway, Peer{link, parts_, done_});
    done_->erase(name_of(link));
  }
  tell(link, Notice::info("connected", "connected from " + link->peer().address));
}

void HospitalIngress::on_message(const net::LinkPointer& link, net::Inbound message) {
  if (net::answer_probe(link, message)) return;
  const auto type = static_cast<LinkMessageType>(message.message.type);
  if (type == LinkMessageType::status_request && link->peer().is_beside) return answer_status(link);
  const auto gateway = gateway_of(link);
  if (!gateway) return;
  caf::anon_send(gateway, LinkEvent{LinkEvent::Kind::message, 0, link, std::move(message)});
}

void HospitalIngress::publish_status(const std::string& json) {
  const std::lock_guard lock{mutex_};
  status_ = SharedBytes{Bytes(json.begin(), json.end())};
}

void HospitalIngress::answer_status(const net::LinkPointer& link) const {
  const std::lock_guard lock{mutex_};
  send_or_close(*link, net::Lane::data, LinkMessageType::status, Frame{status_});
}

void HospitalIngress::on_down(const net::LinkPointer& link, const Error& reason) {
  if (link->peer().is_beside) return;
  const auto gateway = gateway_of(link);
  {
    const std::lock_guard lock{mutex_};
    gateways_.erase(link);
    cut_.erase(link);
  }
  tell(link, Notice::info("disconnected", "disconnected: " + reason.detail));
  if (gateway) caf::anon_send(gateway, LinkEvent{LinkEvent::Kind::down, 0, link, {}, reason});
}

void HospitalIngress::on_cut(const net::LinkPointer& link, const Error& reason) {
  tell(link, Notice::info("connection_lost",
                          "connection lost, waiting for it to come back: " + reason.detail));
  const std::lock_guard lock{mutex_};
  if (gateways_.contains(link)) cut_.insert(link);
}

void HospitalIngress::on_resumed(const net::LinkPointer& link) {
  tell(link, Notice::info("reconnected", "reconnected from " + link->peer().address));
  const std::lock_guard lock{mutex_};
  cut_.erase(link);
}

void HospitalIngress::on_refused(const std::string& address, const Error& reason) {
  std::string text = "refused a connection from " + address + ": " + to_string(reason);
  std::optional<std::size_t> untold;
  {
    const std::lock_guard lock{mutex_};
    untold = refusals_.next();
  }
  if (!untold) return;
  if (*untold > 0) text += " (and " + std::to_string(*untold) + " before it)";
  tell_note(parts_.observer, "aggregator", Notice::info("connection_refused", std::move(text)));
}

void HospitalIngress::stop(const std::string& reason) {
  const Frame frame = frame_of(federation::RunEnded{reason});
  const std::lock_guard lock{mutex_};
  for (const auto& [link, gateway] : gateways_) {
    // Who does not hear it sees the session end.
    static_cast<void>(link->send(net::Lane::data, link_message(LinkMessageType::deliver, frame)));
    link->close(reason);
  }
}

void HospitalIngress::tell_hospitals(const std::string& text) {
  const Frame frame = frame_of(federation::SiteNotice{text});
  const std::lock_guard lock{mutex_};
  for (const auto& [link, gateway] : gateways_) {
    // Who does not read it will not miss it.
    static_cast<void>(link->send(net::Lane::data, link_message(LinkMessageType::deliver, frame)));
  }
}

std::set<std::string> HospitalIngress::present() const {
  const std::lock_guard lock{mutex_};
  std::set<std::string> names;
  for (const auto& [link, gateway] : gateways_) names.insert(name_of(link));
  return names;
}

std::set<std::string> HospitalIngress::connected() const {
  const std::lock_guard lock{mutex_};
  std::set<std::string> names;
  for (const auto& [link, gateway] : gateways_) {
    if (!cut_.contains(link)) names.insert(name_of(link));
  }
  return names;
}

}  // namespace hippocrypt::actors
