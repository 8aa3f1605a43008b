#include "inference/pipeline/mention_details.hpp"

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "inference/session/adapter_source.hpp"

namespace hippocrypt::app {

Result<ModelOptions> assertion_model_options(const std::string& name, const ModelOptions& first) {
  ModelOptions options{.threads = first.threads,
                       .engine = first.engine,
                       .device = first.device,
                       .on_notice = first.on_notice};
  if (first.backend.starts_with("plain")) options.backend = first.backend;
  const std::filesystem::path path{name};
  if (is_there(path / "adapter_config.json")) {
    options.adapter = name;
  } else if (is_there(path / "config.json")) {
    options.model = name;
  } else {
    options.run = name;
  }
  HIPPOCRYPT_TRY(const task::TaskConfig learned, recorded_task(options));
  if (learned.assertions.empty()) {
    return Error{
        Errc::invalid_config,
        name + " has no head for assertions; name a run that was trained with task.assertions"};
  }
  auto found = with_base_model(options);
  if (found || first.model.empty()) return found;
  options.model = first.model;  // A common base model may have moved. Another one gives a warning.
  return with_base_model(options);
}

Result<MentionDetails> MentionDetails::open(const MentionOptions& options,
                                            const ModelOptions& first,
                                            const task::TaskConfig& learned,
                                            const std::atomic<bool>& stop) {
  MentionDetails details;
  if (!options.assertion.empty()) {
    HIPPOCRYPT_TRY(const ModelOptions second, assertion_model_options(options.assertion, first));
    HIPPOCRYPT_TRY(details.judge, ModelSession::open(second, stop, ModelUse::task));
  }
  if (!options.codes.empty()) {
    HIPPOCRYPT_TRY(details.coder, MentionCoder::open(options, learned.kinds, first.on_notice));
  }
  return details;
}

std::string MentionDetails::digest() const {
  if (!judge && !coder) return {};
  Sha256 hash;
  if (coder) hash.add_field(coder->identity());
  // Training never changes the encoder without the head, so the head stands for the adapter.
  if (judge && judge->trained_head() != nullptr)
    hash.add(raw_bytes(judge->trained_head()->values()));
  return to_hex(hash.finish());
}

Result<NoteWork> MentionDetails::table(const task::Task& answering, ModelSession& session,
                                       task::Request request, const task::TableInput& input) const {
  if ((judge || coder) && &answering.type() == &task::classification_type())
    return Error{Errc::invalid_config, "this model classifies; leave out --codes and --assertion"};
  request.assertion_model = judge;
  HIPPOCRYPT_TRY(task::TableWork plain, answering.table(session, request, input));
  NoteWork work{std::move(plain), session.task(), digest()};
  work.settings += work.details;
  if (coder) coder->add_columns(work);
  if (judge) {
    work.task.assertions = work.learned.assertions =
        task::names_of_assertions(task::assertion_set(work.learned.assertions) |
                                  task::assertion_set(judge->task().assertions));
  }
  return work;
}

}  // namespace hippocrypt::app
