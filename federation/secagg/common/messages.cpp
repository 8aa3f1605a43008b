#include "federation/secagg/common/messages.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"

namespace hippocrypt::federation::secagg {
namespace {

std::uint8_t number_of(RoundMessageKind kind) {
  return static_cast<std::uint8_t>(static_cast<unsigned>(kind) + 1);
}

/// Knows the size of the roster, which bounds the indices in lists.
struct BodyReader : ByteReader {
  std::size_t hospitals = 0;
};

Result<BodyReader> open(const Session& session, RoundMessageKind kind, ByteView body) {
  BodyReader reader{ByteReader{body}, session.roster().size()};
  HIPPOCRYPT_TRY(const auto version, reader.read<std::uint8_t>());
  if (version != body_version) {
    return Error{Errc::unsupported,
                 "this message has secure aggregation version " + std::to_string(version) +
                     ", but this program speaks version " + std::to_string(body_version) +
                     "; run the same release on both sides"};
  }
  HIPPOCRYPT_TRY(const auto got, reader.read<std::uint8_t>());
  if (got != number_of(kind)) {
    const auto came = static_cast<RoundMessageKind>(got - 1);
    return Error{Errc::malformed, std::string{"a body of kind "} + to_string(kind) +
                                      " was expected, but " + to_string(came) + " came"};
  }
  HIPPOCRYPT_TRY(const ByteView hash, reader.take(session.hash().size()));
  if (!std::equal(hash.begin(), hash.end(), session.hash().begin())) {
    return Error{Errc::mismatch, std::string{"a body of kind "} + to_string(kind) +
                                     " belongs to another run, round, attempt, roster or "
                                     "parameters than this one, or to another starting adapter"};
  }
  return reader;
}

template <std::size_t size>
void put(ByteWriter& writer, const std::array<std::uint8_t, size>& bytes) {
  writer.append(bytes);
}
template <std::size_t size>
Status get(ByteReader& reader, std::array<std::uint8_t, size>& out) {
  HIPPOCRYPT_TRY(const ByteView bytes, reader.take(size));
  std::copy(bytes.begin(), bytes.end(), out.begin());
  return {};
}

void put(ByteWriter& writer, const KeyAdvert& advert) {
  put(writer, advert.channel);
  put(writer, advert.mask);
  put(writer, advert.self_mask);
  put(writer, advert.signature);
}
Status get(ByteReader& reader, KeyAdvert& advert) {
  HIPPOCRYPT_TRY_VOID(get(reader, advert.channel));
  HIPPOCRYPT_TRY_VOID(get(reader, advert.mask));
  HIPPOCRYPT_TRY_VOID(get(reader, advert.self_mask));
  return get(reader, advert.signature);
}

void put(ByteWriter& writer, const UnmaskShare& share) {
  writer.write(static_cast<std::uint8_t>(share.kind));
  put(writer, share.share);
}
Status get(ByteReader& reader, UnmaskShare& share) {
  HIPPOCRYPT_TRY(const auto kind, reader.read<std::uint8_t>());
  if (kind != static_cast<std::uint8_t>(ShareKind::self_mask) &&
      kind != static_cast<std::uint8_t>(ShareKind::mask_key)) {
    return Error{Errc::malformed, "unknown kind of share " + std::to_string(kind)};
  }
  share.kind = ShareKind{kind};
  return get(reader, share.share);
}

void put(ByteWriter& writer, std::span<const std::uint32_t> words) {
  writer.write(static_cast<std::uint32_t>(words.size()));
  writer.append(raw_bytes(words));
}
Status get(ByteReader& reader, MaskedWords& words) {
  HIPPOCRYPT_TRY(const auto count, reader.read<std::uint32_t>());
  HIPPOCRYPT_TRY(words.bytes, reader.take(std::size_t{count} * sizeof(std::uint32_t)));
  return {};
}

/// A list is its count and its indices, each before its entry, strictly ascending. Entries are read
/// only as they come, so that a lying count costs nothing.
template <class GetEntry>
Status get_list(BodyReader& reader, const GetEntry& get_entry) {
  HIPPOCRYPT_TRY(const auto count, reader.read<std::uint16_t>());
  int last = -1;
  for (std::uint16_t i = 0; i < count; ++i) {
    HIPPOCRYPT_TRY(const auto index, reader.read<MemberIndex>());
    if (index >= reader.hospitals) {
      return Error{Errc::out_of_range, "hospital " + std::to_string(index) +
                                           " is not in a roster of " +
                                           std::to_string(reader.hospitals)};
    }
    if (int{index} <= last) {
      return Error{Errc::malformed, "a list of hospitals is not in the roster's order"};
    }
    last = index;
    HIPPOCRYPT_TRY_VOID(get_entry(index));
  }
  return {};
}

template <class Entry>
void put(ByteWriter& writer, const std::map<MemberIndex, Entry>& list) {
  writer.write(static_cast<std::uint16_t>(list.size()));
  for (const auto& [index, entry] : list) {
    writer.write(index);
    put(writer, entry);
  }
}
template <class Entry>
Status get(BodyReader& reader, std::map<MemberIndex, Entry>& list) {
  return get_list(reader, [&](MemberIndex index) { return get(reader, list[index]); });
}

void put(ByteWriter& writer, const Members& members) {
  writer.write(static_cast<std::uint16_t>(members.size()));
  for (const MemberIndex index : members) writer.write(index);
}
Status get(BodyReader& reader, Members& members) {
  return get_list(reader, [&](MemberIndex index) {
    members.insert(index);
    return Status{};
  });
}

template <class Content>
Bytes write_body(const Session& session, RoundMessageKind kind, const Content& content) {
  ByteWriter writer;
  writer.write(body_version);
  writer.write(number_of(kind));
  writer.append(session.hash());
  put(writer, content);
  return std::move(writer).take();
}

/// Where a body has one field, `Content` is the type of that field.
template <class Body, class Content = Body>
Result<Body> read_body(const Session& session, RoundMessageKind kind, ByteView body) {
  HIPPOCRYPT_TRY(BodyReader reader, open(session, kind, body));
  Content content{};
  HIPPOCRYPT_TRY_VOID(get(reader, content));
  if (reader.left() == 0) return Body{std::move(content)};
  return Error{Errc::malformed, std::to_string(reader.left()) + " bytes follow the body"};
}

template <class Body, class Entry>
Result<Body> read_list(const Session& session, RoundMessageKind kind, ByteView body) {
  return read_body<Body, std::map<MemberIndex, Entry>>(session, kind, body);
}

}  // namespace

Bytes encode(const Session& session, const KeyAdvert& body) {
  return write_body(session, RoundMessageKind::key_advert, body);
}
Result<KeyAdvert> decode_key_advert(const Session& session, ByteView body) {
  return read_body<KeyAdvert>(session, RoundMessageKind::key_advert, body);
}

Bytes encode(const Session& session, const KeyBook& body) {
  return write_body(session, RoundMessageKind::key_book, body.adverts);
}
Result<KeyBook> decode_key_book(const Session& session, ByteView body) {
  return read_list<KeyBook, KeyAdvert>(session, RoundMessageKind::key_book, body);
}

Bytes encode_bundle(const Session& session, const SealedShares& body) {
  return write_body(session, RoundMessageKind::share_bundle, body.shares);
}
Result<SealedShares> decode_bundle(const Session& session, ByteView body) {
  return read_list<SealedShares, SealedShare>(session, RoundMessageKind::share_bundle, body);
}

Bytes encode_share_book(const Session& session, const SealedShares& body) {
  return write_body(session, RoundMessageKind::share_book, body.shares);
}
Result<SealedShares> decode_share_book(const Session& session, ByteView body) {
  return read_list<SealedShares, SealedShare>(session, RoundMessageKind::share_book, body);
}

Bytes encode_masked_update(const Session& session, std::span<const std::uint32_t> words) {
  return write_body(session, RoundMessageKind::masked_update, words);
}
Result<MaskedWords> decode_masked_update(const Session& session, ByteView body) {
  return read_body<MaskedWords>(session, RoundMessageKind::masked_update, body);
}

Bytes encode(const Session& session, const Survivors& body) {
  return write_body(session, RoundMessageKind::survivors, body.members);
}
Result<Survivors> decode_survivors(const Session& session, ByteView body) {
  return read_body<Survivors, Members>(session, RoundMessageKind::survivors, body);
}

Bytes encode(const Session& session, const SurvivorSignature& body) {
  return write_body(session, RoundMessageKind::signature, body.signature);
}
Result<SurvivorSignature> decode_signature(const Session& session, ByteView body) {
  return read_body<SurvivorSignature, Signature>(session, RoundMessageKind::signature, body);
}

Bytes encode(const Session& session, const SignatureBook& body) {
  return write_body(session, RoundMessageKind::signature_book, body.signatures);
}
Result<SignatureBook> decode_signature_book(const Session& session, ByteView body) {
  return read_list<SignatureBook, Signature>(session, RoundMessageKind::signature_book, body);
}

Bytes encode(const Session& session, const UnmaskShares& body) {
  return write_body(session, RoundMessageKind::unmask_shares, body.shares);
}
Result<UnmaskShares> decode_unmask_shares(const Session& session, ByteView body) {
  return read_list<UnmaskShares, UnmaskShare>(session, RoundMessageKind::unmask_shares, body);
}

std::shared_ptr<const Session> session_of_journal(const std::shared_ptr<const Session>& session,
                                                  ByteView key_book) {
  const auto earlier = session->without_start();
  return open(*earlier, RoundMessageKind::key_book, key_book) ? earlier : session;
}

}  // namespace hippocrypt::federation::secagg
