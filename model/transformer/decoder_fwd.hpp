#pragma once
// Names the types of decoder.hpp for headers that only pass them on.

namespace hippocrypt::model {

template <class T>
class DecoderT;
using Decoder = DecoderT<float>;

template <class T>
struct PrefixCacheT;
using PrefixCache = PrefixCacheT<float>;

class PromptStore;

}  // namespace hippocrypt::model
