#include "app/embedding/embedding_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <vector>

#include "app/common/quantities.hpp"
#include "app/embedding/release_history.hpp"
#include "app/embedding/withdrawn_notes.hpp"
#include "app/records/runs/forward_accounts.hpp"
#include "base/file.hpp"
#include "base/matrix.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/data/forward_inputs.hpp"
#include "federation/client/data/hospital_data.hpp"
#include "federation/client/data/note_tagging.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/common/ledger_place.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/safetensors.hpp"
#include "model/source/open_model.hpp"
#include "model/transformer/head.hpp"
#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/dp_forward/embedding_release.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/registry/hospital_account.hpp"
#include "privacy/statement/dependencies.hpp"
#include "privacy/statement/wording.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::app {
namespace {

/// Errors: invalid_config, which names the flag.
Result<privacy::MatrixGaussianParams> mechanism_of(const EmbedOptions& flags,
                                                   std::size_t features) {
  privacy::MatrixGaussianParams params{flags.clip, flags.noise_multiplier, features, flags.tokens};
  if (!(flags.noise_multiplier > 0)) {
    const auto multiplier = privacy::gaussian_noise_multiplier({flags.epsilon, flags.delta});
    if (!multiplier) {
      return Error{Errc::invalid_config, "--epsilon, --delta: " + multiplier.error().detail};
    }
    params.noise_multiplier = *multiplier;
  }
  const Status status = params.check();
  if (!status) return Error{Errc::invalid_config, status.error().detail};
  return params;
}

/// In memory only with --forget-seed. Errors: those of load_or_create.
Result<privacy::NoiseSeed> noise_seed_of(const EmbedOptions& flags, RandomSource& random) {
  if (flags.forget_seed) return privacy::NoiseSeed::fresh(random);
  return privacy::NoiseSeed::load_or_create(
      flags.seed_file.empty() ? flags.notes + ".dp_forward.seed" : flags.seed_file, random);
}

/// Errors: io (it cannot be made, or is there already).
Status make_release_folder(const std::filesystem::path& folder) {
  std::error_code failure;
  if (folder.has_parent_path()) {
    std::filesystem::create_directories(folder.parent_path(), failure);
  }
  if (!failure && std::filesystem::create_directory(folder, failure)) return {};
  return Error{Errc::io, folder.string() + ": cannot create the folder: " +
                             (failure ? failure.message() : std::string{"it exists already"}) +
                             "; choose another --output"};
}

notes::Split released_split(const EmbedOptions& flags) {
  return flags.split == "train" ? notes::Split::train : notes::Split::heldout;
}

/// Returns what a release is recognised by: its file and split, its patients, and its texts.
privacy::NoteTags release_tags(const EmbedOptions& flags, const federation::NoteSequences& read) {
  privacy::NoteTags tags = federation::patient_tags(read.notes, flags.hospital);
  const auto add = [&tags](std::string_view kind, std::string_view value) {
    tags.certain.push_back(privacy::tag_of(Sha256{}.add_field(kind).add_field(value).finish()));
  };
  std::error_code ignored;
  add(flags.split, std::filesystem::weakly_canonical(flags.notes, ignored).string());
  if (!read.reading.has_patients) {
    // Without an ID, only what is left of its text identifies an edited note.
    constexpr std::size_t beginning_bytes = 48;
    for (const notes::Note& note : read.notes)
      add("beginning" + flags.hospital, notes::whole_text(note).substr(0, beginning_bytes));
  }
  tags.settle();
  return tags;
}

/// Without a ledger home, releases of the same notes under other file names would not count.
Result<ReleaseHistory> open_release_history(privacy::NoteTags tags, const OnNotice& tell) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home({}));
  if (const auto doubt = privacy::HospitalAccount::home_warning(home)) tell(*doubt);
  const auto store = privacy::TagStore::of_embeddings(home);
  HIPPOCRYPT_TRY(auto lock, store.lock());
  return ReleaseHistory::open(store, std::move(lock), std::move(tags));
}

Result<privacy::EmbeddingRelease> pay_for_release(const EmbedOptions& flags,
                                                  const privacy::MatrixGaussianParams& params,
                                                  const federation::NoteSequences& notes,
                                                  const Matrix& embedding, const OnNotice& tell) {
  HIPPOCRYPT_TRY(auto history, open_release_history(release_tags(flags, notes), tell));
  SystemRandom random;
  HIPPOCRYPT_TRY(auto seed, noise_seed_of(flags, random));
  const std::string ledger_path =
      flags.ledger.empty() ? flags.notes + ".ledger.sqlite" : flags.ledger;
  HIPPOCRYPT_TRY(auto ledger, privacy::Ledger::open(ledger_path));
  privacy::ReleaseSource source;
  source.dataset = notes.fingerprint;
  HIPPOCRYPT_TRY(source.others, history.others());
  source.embedding = federation::embedding_fingerprint(embedding);
  for (const auto& sequence : notes.sequences) source.sequences.push_back(sequence.identity);
  privacy::ReleaseTerms terms;
  terms.delta = flags.delta;
  terms.budget = flags.budget;
  terms.run = "embed";
  terms.hospital =
      flags.hospital.empty() ? std::filesystem::path{flags.notes}.stem().string() : flags.hospital;
  terms.software_version = HIPPOCRYPT_VERSION;
  terms.unix_clock = [] {
    return std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  };
  HIPPOCRYPT_TRY(auto release, privacy::EmbeddingRelease::pay(params, std::move(source),
                                                              std::move(seed), terms, ledger));
  HIPPOCRYPT_TRY_VOID(history.remember(release, ledger.rows()));
  return release;
}

constexpr std::size_t most_file_bytes = std::size_t{256} << 20;
constexpr std::size_t most_file_tensors = 4096;

std::size_t sequences_in_a_file(const privacy::MatrixGaussianParams& params) {
  const std::size_t bytes = params.features * params.tokens * sizeof(float);
  return std::clamp(most_file_bytes / bytes, std::size_t{1}, most_file_tensors);
}

/// (tokens, features), as other software expects it.
std::vector<float> tokens_first(const Matrix& matrix) {
  std::vector<float> out;
  out.reserve(matrix.size());
  for (std::size_t t = 0; t < matrix.cols(); ++t) {
    for (std::size_t r = 0; r < matrix.rows(); ++r) out.push_back(matrix(r, t));
  }
  return out;
}

/// Epsilon of this release alone.
double own_epsilon(const EmbedOptions& flags, const privacy::EmbeddingRelease& release) {
  const auto epsilon = privacy::gaussian_epsilon(release.params().noise_multiplier, flags.delta);
  return epsilon.has_value() ? *epsilon : std::numeric_limits<double>::infinity();
}

/// Writes embeddings-0000i-of-0000n.safetensors with one tensor (tokens, features) a sequence,
/// "sequence_000000" and on in the order given; nothing in them says whose they are. Returns their
/// names. Errors: those of write_safetensors.
Result<std::vector<std::string>> write_release(
    const EmbedOptions& flags, const privacy::EmbeddingRelease& release,
    const std::vector<federation::TokenSequence>& sequences, const Matrix& embedding) {
  const auto& params = release.params();
  const std::size_t each = sequences_in_a_file(params);
  const std::size_t files = (sequences.size() + each - 1) / each;
  std::vector<std::string> names;
  for (std::size_t f = 0; f < files; ++f) {
    const std::size_t begin = f * each;
    const std::size_t end = std::min(begin + each, sequences.size());
    std::vector<std::vector<float>> values;
    std::vector<model::NamedTensor> tensors;
    for (std::size_t s = begin; s < end; ++s) {
      const Matrix clean = model::embed<float>(embedding, sequences[s].tokens);
      values.push_back(tokens_first(release.matrix(sequences[s].identity, clean.view())));
      tensors.push_back({fmt::format("sequence_{:06}", s), {params.tokens, params.features}, {}});
    }
    for (std::size_t i = 0; i < tensors.size(); ++i) tensors[i].values = values[i];
    names.push_back(fmt::format("embeddings-{:05}-of-{:05}.safetensors", f + 1, files));
    HIPPOCRYPT_TRY_VOID(model::write_safetensors(std::filesystem::path{flags.out} / names.back(),
                                                 std::move(tensors)));
  }
  return names;
}

/// For metadata.json and --json: only what is public once the release is.
nlohmann::ordered_json release_json(const EmbedOptions& flags,
                                    const privacy::EmbeddingRelease& release,
                                    const std::vector<std::string>& files) {
  const auto& params = release.params();
  return {{"version", 1},
          {"mechanism", "matrix_gaussian"},
          {"claim", privacy::embedding_claim()},
          {"unit", "sequence"},
          {"relation", "any_pair"},
          {"epsilon_of_this_release", own_epsilon(flags, release)},
          {"epsilon", release.epsilon()},
          {"delta", flags.delta},
          {"budget", flags.budget},
          {"sequences", release.sequences()},
          {"tokens", params.tokens},
          {"features", params.features},
          {"clip", params.clip},
          {"sensitivity", params.sensitivity()},
          {"noise_multiplier", params.noise_multiplier},
          {"standard_deviation", params.standard_deviation()},
          {"signal_norm_at_most", params.clip},
          {"noise_norm", params.noise_norm()},
          {"signal_to_noise", params.signal_to_noise()},
          {"release", to_hex(release.id())},
          {"ledger_row", release.ledger_row()},
          {"charged_now", release.charged_now()},
          {"files", files}};
}

/// For people.
std::string release_text(const EmbedOptions& flags, const privacy::EmbeddingRelease& release,
                         const std::vector<std::string>& files) {
  const std::string charged =
      release.charged_now()
          ? fmt::format("charged in row {} of the ledger", release.ledger_row())
          : fmt::format("already paid for in row {} of the ledger", release.ledger_row());
  return fmt::format(
      "{} sequences in {} ({} {})\n"
      "{}; budget {}; {}\n"
      "{}\n"
      "guarantee: {}\n",
      release.sequences(), flags.out, files.size(), files.size() == 1 ? "file" : "files",
      privacy::embedding_figures(own_epsilon(flags, release), release.epsilon(), flags.delta),
      budget_text(flags.budget), charged, noise_sentence(release.params()),
      privacy::embedding_claim());
}

}  // namespace

Result<EmbeddingFiles> release_embeddings(const EmbedOptions& flags, const OnNotice& tell) {
  HIPPOCRYPT_TRY_VOID(model::expect_decoder(flags.model, "be trained on noisy embeddings"));
  HIPPOCRYPT_TRY(const auto bundle, model::open_model(flags.model));
  HIPPOCRYPT_TRY(const auto base, federation::read_model_statement(flags.model));
  HIPPOCRYPT_TRY(const auto inherited,
                 privacy::admit_dependencies(std::vector<privacy::Dependency>{{"the model", base}},
                                             privacy::NotPrivate::accepted));
  for (const Notice& notice : inherited) tell(notice);
  const Matrix& embedding = bundle.model.client.embedding;
  HIPPOCRYPT_TRY(const auto params, mechanism_of(flags, embedding.cols()));
  notes::ReadOptions reading = flags.reading;
  reading.needs_patients = false;  // The guarantee is by note.
  HIPPOCRYPT_TRY(auto notes,
                 federation::load_note_sequences(flags.notes, federation::text_codec(bundle),
                                                 released_split(flags), flags.tokens, reading));
  HIPPOCRYPT_TRY_VOID(leave_out_withdrawn(notes, flags.notes, flags.hospital));
  tell(Notice::info("notes_read", flags.notes + ": " + notes::describe_patients(notes.reading)));
  for (const auto& warning : notes::reading_warnings(notes.reading, flags.notes)) tell(warning);
  HIPPOCRYPT_TRY_VOID(make_release_folder(flags.out));
  const auto release = pay_for_release(flags, params, notes, embedding, tell);
  if (!release) {
    std::error_code ignored;
    std::filesystem::remove(flags.out, ignored);  // it is empty
    return release.error();
  }
  HIPPOCRYPT_TRY(const auto files, write_release(flags, *release, notes.sequences, embedding));
  const auto document = release_json(flags, *release, files);
  HIPPOCRYPT_TRY_VOID(write_file_atomically(std::filesystem::path{flags.out} / "metadata.json",
                                            as_bytes(document.dump(2) + "\n")));
  return EmbeddingFiles{document, release_text(flags, *release, files), notes.truncated};
}

}  // namespace hippocrypt::app
