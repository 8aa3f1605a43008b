#include "base/net/link/dialer.hpp"

#include <algorithm>
#include <thread>
#include <utility>

namespace hippocrypt::net {
namespace {

using asio::ip::tcp;

/// Between the beginnings of two attempts, as RFC 8305 recommends.
constexpr std::chrono::milliseconds attempt_delay{250};

}  // namespace

std::vector<Dialer::Endpoint> in_turn(const std::vector<Dialer::Endpoint>& found) {
  if (found.empty()) return {};
  std::vector<Dialer::Endpoint> first, second, all;
  for (const auto& each : found) {
    (each.protocol() == found.front().protocol() ? first : second).push_back(each);
  }
  for (std::size_t i = 0; i < std::max(first.size(), second.size()); ++i) {
    if (i < first.size()) all.push_back(first[i]);
    if (i < second.size()) all.push_back(second[i]);
  }
  return all;
}

Dialer::Dialer(std::shared_ptr<Loop> loop, Done done)
    : loop_{std::move(loop)}, done_{std::move(done)}, pause_{loop_->context()} {}

void Dialer::dial(const std::string& host, std::uint16_t port) {
  // A name server that is away holds a lookup up for half a minute. On a thread of its own it does
  // not hold up the end of the program.
  std::thread{[self = shared_from_this(), loop = loop_, host, port]() mutable {
    asio::io_context apart;
    ErrorCode error;
    std::vector<Endpoint> found;
    for (const auto& each : tcp::resolver{apart}.resolve(host, std::to_string(port), error)) {
      found.push_back(each.endpoint());
    }
    loop->post([self = std::move(self), error, found = std::move(found)] {
      if (!self->done_) return;
      if (error) return self->finish(error, Socket{self->loop_->context()});
      self->dial(found);
    });
  }}.detach();
}

void Dialer::cancel() {
  done_ = {};
  pause_.cancel();
  ErrorCode ignored;
  for (const auto& socket : std::exchange(pending_, {})) socket->close(ignored);
}

void Dialer::dial(const std::vector<Endpoint>& found) {
  if (found.empty()) return finish(asio::error::host_not_found, Socket{loop_->context()});
  endpoints_ = in_turn(found);
  try_next();
}

void Dialer::try_next() {
  if (!done_ || next_ == endpoints_.size()) return;
  const auto socket = std::make_shared<Socket>(loop_->context());
  pending_.push_back(socket);
  socket->async_connect(endpoints_[next_++], [self = shared_from_this(), socket](ErrorCode error) {
    self->on_answer(socket, error);
  });
  pause_.expires_after(attempt_delay);
  pause_.async_wait([self = shared_from_this()](ErrorCode error) {
    if (!error) self->try_next();
  });
}

void Dialer::on_answer(const std::shared_ptr<Socket>& socket, ErrorCode error) {
  if (!done_) return;
  pending_.erase(std::find(pending_.begin(), pending_.end(), socket));
  if (!error) return finish({}, std::move(*socket));
  if (!first_error_) first_error_ = error;
  if (next_ < endpoints_.size()) return try_next();
  if (pending_.empty()) finish(*first_error_, Socket{loop_->context()});
}

void Dialer::finish(ErrorCode error, Socket socket) {
  const auto done = std::exchange(done_, {});
  cancel();
  done(error, std::move(socket));
}

}  // namespace hippocrypt::net
