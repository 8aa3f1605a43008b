#pragma once
// Decodes the character references of HTML: "&uuml;", "&#252;" and "&#xFC;".

#include <string>
#include <string_view>

namespace hippocrypt::notes {

/// Says where a text comes from. Without tags around it, "am&pm;" is no reference.
enum class EntityContext : bool { plain_text, html };

/// Returns the text with every reference decoded once. Whatever is no reference stays as it is.
std::string decode_entities(std::string_view text, EntityContext context);

}  // namespace hippocrypt::notes
