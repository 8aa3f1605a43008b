#include "task/notes/reading/xml_reader.hpp"

#include <expat.h>
#include <fmt/format.h>

#include <new>
#include <optional>

#include "base/text.hpp"

namespace hippocrypt::notes {
namespace {

std::string_view xml_local_name(std::string_view name) { return name.substr(name.rfind(':') + 1); }

Error xml_entity_refusal() {
  return Error{Errc::unsupported,
               "the XML relies on a DTD, whose entities are neither fetched nor expanded; export "
               "it without a DOCTYPE"};
}

}  // namespace

std::string_view XmlAttributes::get(std::string_view name) const {
  for (const char* const* pair = pairs_; *pair != nullptr; pair += 2) {
    const std::string_view full = pair[0];
    if (xml_local_name(full) == name && !full.starts_with("xmlns:")) return pair[1];
  }
  return {};
}

struct XmlReader::State {
  XML_Parser parser = nullptr;
  XmlHandler* handler = nullptr;
  std::optional<Error> error;
  std::size_t depth = 0;
  std::size_t bytes_since_event = 0;

  /// Runs `action` for an event, unless reading has failed, and stops expat at its error.
  template <class Action>
  static void on_event(void* self, const Action& action) {
    State& state = *static_cast<State*>(self);
    state.bytes_since_event = 0;
    if (state.error) return;
    const Status status = action(state);
    if (status) return;
    state.error = status.error();
    XML_StopParser(state.parser, XML_FALSE);
  }

  static void on_begin(void* self, const char* name, const char** pairs) {
    on_event(self, [&](State& state) -> Status {
      if (++state.depth > max_xml_depth) {
        return Error{Errc::limit_exceeded,
                     fmt::format("the XML is nested more than {} levels deep", max_xml_depth)};
      }
      return state.handler->begin(xml_local_name(name), XmlAttributes{pairs});
    });
  }

  static void on_end(void* self, const char* name) {
    on_event(self, [&](State& state) {
      --state.depth;
      return state.handler->end(xml_local_name(name));
    });
  }

  static void on_text(void* self, const char* text, int size) {
    on_event(self, [&](State& state) {
      return state.handler->text({text, static_cast<std::size_t>(size)});
    });
  }

  static void on_other(void* self, const char* /*text*/, int /*size*/) {
    static_cast<State*>(self)->bytes_since_event = 0;
  }

  static void on_doctype(void* self, const char* /*name*/, const char* /*system_id*/,
                         const char* /*public_id*/, int has_declarations) {
    if (has_declarations != 0) on_unknown_entity(self, nullptr, 0);
  }

  static void on_unknown_entity(void* self, const char* /*name*/, int /*is_parameter*/) {
    on_event(self, [](State&) -> Status { return xml_entity_refusal(); });
  }

  Status parse(std::string_view piece, bool is_last) {
    if (error) return *error;
    bytes_since_event += piece.size();
    const bool is_read = XML_Parse(parser, piece.data(), static_cast<int>(piece.size()),
                                   is_last ? 1 : 0) == XML_STATUS_OK;
    if (error) return *error;
    if (!is_read) {
      const XML_Error code = XML_GetErrorCode(parser);
      return Error{code == XML_ERROR_UNKNOWN_ENCODING ? Errc::unsupported : Errc::malformed,
                   fmt::format("the XML cannot be read ({}); {}", XML_ErrorString(code),
                               is_last ? "is the file complete?" : "export it again")};
    }
    if (bytes_since_event <= max_xml_tag_bytes) return {};
    return Error{Errc::limit_exceeded,
                 fmt::format("an XML tag or comment is longer than {} bytes", max_xml_tag_bytes)};
  }
};

XmlReader::XmlReader(XmlHandler& handler, bool is_utf8) : state_{std::make_unique<State>()} {
  XML_Parser parser = XML_ParserCreate(is_utf8 ? "UTF-8" : nullptr);
  if (parser == nullptr) throw std::bad_alloc{};
  state_->parser = parser;
  state_->handler = &handler;
  XML_SetUserData(parser, state_.get());
  XML_SetElementHandler(parser, State::on_begin, State::on_end);
  XML_SetCharacterDataHandler(parser, State::on_text);
  XML_SetDefaultHandlerExpand(parser, State::on_other);
  XML_SetStartDoctypeDeclHandler(parser, State::on_doctype);
  XML_SetSkippedEntityHandler(parser, State::on_unknown_entity);
}

XmlReader::~XmlReader() { XML_ParserFree(state_->parser); }

Status XmlReader::add(std::string_view bytes) {
  constexpr std::size_t step = std::size_t{1} << 18;
  for (std::size_t at = 0; at < bytes.size(); at += step) {
    HIPPOCRYPT_TRY_VOID(state_->parse(bytes.substr(at, step), false));
  }
  return {};
}

Status XmlReader::finish() { return state_->parse({}, true); }

std::size_t XmlReader::line() const { return XML_GetCurrentLineNumber(state_->parser); }

std::string_view xml_root_name(std::string_view start) {
  while (true) {
    start = after_spaces(start);
    if (!start.starts_with('<')) return {};
    if (!start.starts_with("<?") && !start.starts_with("<!")) break;
    std::string_view end = start.starts_with("<?") ? "?>" : ">";
    if (start.starts_with("<!--")) end = "-->";
    if (start.starts_with("<!DOCTYPE")) {  // names the root
      start = after_spaces(start.substr(std::string_view{"<!DOCTYPE"}.size()));
      return xml_local_name(start.substr(0, start.find_first_of(" \t\r\n[>")));
    }
    const std::size_t at = start.find(end);
    if (at == std::string_view::npos) return {};
    start.remove_prefix(at + end.size());
  }
  start.remove_prefix(1);
  return xml_local_name(start.substr(0, start.find_first_of(" \t\r\n/>")));
}

}  // namespace hippocrypt::notes
