// [run], [model], [task], [head], [adapter], [training].

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using namespace settings;

constexpr std::array adapter_modes{AdapterMode::ffa, AdapterMode::lora, AdapterMode::fed_sb};
constexpr std::array optimizers{OptimizerKind::sgd, OptimizerKind::adamw};
constexpr std::array schedules{ScheduleKind::constant, ScheduleKind::linear, ScheduleKind::cosine};
constexpr std::array losses{LossTokens::all, LossTokens::completion};
constexpr std::array backprops{Backprop::exact, Backprop::top_gradient};
constexpr std::array keepings{StateKeeping::automatic, StateKeeping::keep, StateKeeping::recompute};
constexpr RealRule decay{"of 0 or more, and below 1", 0, 1, Includes::low};
constexpr IntegerRule count{1, 1'000'000};

/// Only a stored run has RoLoRA.
Field mode_choice(AdapterMode& mode) {
  return mode == AdapterMode::rolora ? choice(mode, std::array{mode}) : choice(mode, adapter_modes);
}

}  // namespace

SettingRows settings_of(RunConfig& config) {
  return {
      {"name", name(config.name), Use::other, "name of the run; its folder is `runs/NAME`"},
      {"seed", whole(config.seed, {0, std::numeric_limits<std::int64_t>::max()}), Use::result,
       "random seed for the order of the data and the initial adapter, never for keys or noise"},
      {"rounds", whole(config.rounds, count), Use::result,
       "number of rounds; each ends with one aggregation"},
      {"steps_per_round", whole(config.steps_per_round, count), Use::result,
       "number of DP-SGD steps that each hospital takes per round"},
  };
}

SettingRows settings_of(ModelSource& config) {
  return {
      {"path", path(config.path), Use::other,
       "base model: a folder with `config.json`, safetensors and `tokenizer.json`, a GGUF file, a "
       "Hugging Face name (`ORG/NAME`), or `ollama:NAME[:TAG]`. [models.md](how-to/models.md) "
       "lists what is supported",
       required,
       "the folder that holds config.json, model.safetensors and tokenizer.json, a GGUF file, a "
       "Hugging Face name, or ollama:NAME"},
      {"attention", settings::Text{&config.attention, {"softmax", "gaussian"}}, Use::other,
       "the [attention](explanation/research.md#gaussian-attention) that the model must have been "
       "pretrained with",
       "the model's"},
      {"weight_scale", real(config.weight_scale, above_zero), Use::other,
       "typical size of the model's weights, to which the [recipe](explanation/recipe.md) fits the "
       "learning rate. `init` writes it, so that a party without the weights derives the same rate",
       "measured"},
      {"tokenizer", text(config.tokenizer), Use::other,
       "fingerprint of an encoder's vocabulary and of options such as `do_lower_case`. `init` "
       "writes it, and a hospital whose copy of the model would give other tokens cannot join",
       "none"},
      {"matrix_scales", Values{&config.matrix_scales}, Use::result_if_set,
       "with a recipe: the matrices whose size is [far "
       "from](explanation/recipe.md#the-scale-of-each-matrix) `weight_scale`, such as "
       "`\"0.v_proj=0.25\"`. `init` writes them for the same reason",
       "measured"},
  };
}

SettingRows settings_of(Decoding& config) {
  SettingRows rows;
  for (const DecodingSetting& setting : decoding_settings()) {
    Field field;
    if (setting.is_flag()) {
      field = flag(config.*std::get<bool Decoding::*>(setting.member));
    } else if (setting.is_real()) {
      field = real(config.*std::get<double Decoding::*>(setting.member),
                   {setting.allowed, setting.low, setting.high, Includes::both});
    } else {
      field =
          whole(config.*std::get<std::uint32_t Decoding::*>(setting.member),
                {static_cast<std::int64_t>(setting.low), static_cast<std::int64_t>(setting.high)});
    }
    rows.push_back({setting.key, std::move(field), Use::result_if_set, setting.help});
  }
  return rows;
}

SettingRows settings_of(task::TaskConfig& config) {
  const std::vector<std::string> names = task::type_names();
  const Choice type{names,
                    static_cast<std::size_t>(std::ranges::find(names, config.type) - names.begin()),
                    [&config, names](std::size_t index) { config.type = names[index]; }};
  SettingRows rows{
      {"type", type, Use::result_if_set,
       "what the model learns: to write an answer for an input (`generation`), to continue `text`, "
       "to quote facts (`extraction`), to label "
       "documents (`classification`), or to tell whether marked mentions hold (`assertion`)",
       "no task"},
      {"kinds", Values{&config.kinds}, Use::result_if_set,
       "`extraction` only: the kinds of facts, at most 1,000. Facts of other kinds are counted "
       "and left out",
       "none"},
      {"assertions", Values{&config.assertions}, Use::result_if_set,
       "what an encoder [learns about each mention](how-to/assertion.md), whatever its kind: some "
       "of `absent`, `possible`, `conditional`, `hypothetical`, `family`, `nonpatient` and `past`",
       "none"},
      {"links", Values{&config.links}, Use::result_if_set,
       "`extraction` with an encoder only: the [links between mentions](how-to/links.md) that are "
       "learned, each as `NAME=FROM:TO` with kinds, such as `dosage=dose:drug`",
       "none"},
      {"terms", Values{&config.terms.edit()}, Use::result_if_set,
       "`extraction` with an encoder only: a public [list of terms](how-to/terms.md), each as "
       "`KIND=TERM`. Notes without annotations teach its matches, and the model answers with it",
       "none"},
      {"labels", Values{&config.labels}, Use::result_if_set,
       "`classification` only: the labels as the notes write them: at most 1,000, or 10,000 with "
       "`multi_label` or `fields`. Other values are counted and left out",
       "none"},
      {"label_names", Values{&config.label_names}, Use::result_if_set,
       "the words that the model learns for each label; they help where labels are numbers or "
       "codes",
       "the labels"},
      {"multi_label", flag(config.multi_label), Use::result_if_set,
       "a document may have several labels, or none"},
      {"fields", Values{&config.fields}, Use::result_if_set,
       "`classification` with an encoder only: the [fields](how-to/registry.md) that are learned "
       "together. Each label is then `FIELD=VALUE`, in the order of the fields",
       "none"},
      {"multi_label_fields", Values{&config.multi_label_fields}, Use::result_if_set,
       "the fields that may have several values, or none", "none"},
      {"case", text(config.case_field), Use::result_if_set,
       "the notes that are answered together where no label file gives the cases: each `note`, "
       "those of a `patient`, or those with one value in this column. Without it, a label file is "
       "joined by patient and note only, and each note is learned alone",
       "none; `note` with `fields`"},
      {"instruction", text(config.instruction), Use::result_if_set,
       "`generation` only: a public sentence that says [what to write](how-to/generation.md). It "
       "is the system message, or the first paragraph of a plain prompt",
       "none"},
      {"format", choice(config.format, task::prompt_formats), Use::result_if_set,
       "`generation` only: the prompt is in the model's `chat` template, or is `plain` text. "
       "`init` chooses `plain` for a model without a chat template, or one that cannot end a turn"},
      {"chat_date", text(config.chat_date), Use::result_if_set,
       "`generation` only: the date that a [chat template](how-to/models.md#chat-templates) writes "
       "as today's. `init` records the current one if the template has a date",
       "2024-07-26"},
      {"max_answer_tokens", whole(config.max_answer_tokens, {1, 1'000'000}), Use::result_if_set,
       "`generation` only: the most tokens that the trained model writes. Longer answers are still "
       "learned, as far as they fit into `max_note_tokens` beside their prompts",
       "a quarter of `max_note_tokens`, and at least 256 if the model's context allows"},
      {"reading", whole(config.reading, {1, task::newest_reading}), Use::result_if_set,
       "`generation` only: the version of the "
       "[rules](reference/notes.md#versions-of-the-rules-for-pairs) that turn records into "
       "messages",
       "the newest, or that of `adapter.start`"},
      {"input", text(config.input), Use::result_if_set,
       "`generation` only: composes the input of [several columns](how-to/generation.md#columns), "
       "as in `{indication} {findings}`",
       "none"},
      {"input_columns", Values{&config.input_columns}, Use::result_if_set,
       "`generation` only: the columns from which the trained model reads new inputs. `init` "
       "writes those of the training notes",
       "none"},
      {"answer_column", text(config.answer_column), Use::result_if_set,
       "`generation` only: the column in which `eval` looks for the answers of other notes. A "
       "template such as `{diagnosis}; {plan}` also composes the answers for training",
       "none"},
      {"answer_values", Values{&config.answer_values.edit()}, Use::result_if_set,
       "`generation` only: the [valid values](how-to/generation.md#answers-with-fields) of the "
       "answer's fields, each as `FIELD=VALUE` or `FIELD=VALUE: code=CODE`, at most 10,000. `init` "
       "takes them from `--names`",
       "any text"},
      {"example_inputs", Values{&config.example_inputs}, Use::result_if_set,
       "decoders only: the inputs of up to 16 invented, public [few-shot "
       "examples](how-to/examples.md), which stand before every note",
       "none"},
      {"example_answers", Values{&config.example_answers}, Use::result_if_set,
       "the answer of each example: a text, a line for each label, or a line `KIND: VALUE` for "
       "each fact",
       "none"},
      {"template", text(config.prompt_template), Use::result_if_set,
       "the prompt, in which `{text}` stands for a window of the document",
       R"(`"{text}"`, `"{text}\nAnswer:"`, `"{text}\nFacts:"` or `"{text}\nLabel:"`)"},
      {"window", whole(config.window, {2, 1'000'000}), Use::result_if_set,
       "tokens of a document that the model sees at once; longer documents are divided at the "
       "ends of sentences, but for generation they lose their middle",
       "96 for extraction, 224 for classification, `max_note_tokens` - 2 for text, and what the "
       "prompt and, with `reading = 2`, the answer leave of it for generation; 126 with an "
       "encoder"},
      {"answer", choice(config.answer, task::answer_formats), Use::result_if_set,
       "`extraction` only: the model writes its facts as a `json` object, or as `lines` such as "
       "`drug: aspirin`, which it [learns faster](explanation/recipe.md). The notes and the output "
       "of `extract` are the same for both"},
      {"tagging", choice(config.tagging, task::taggings), Use::result_if_set,
       "`extraction` and `assertion` with an encoder: the head scores [whole "
       "`mentions`](explanation/recipe.md#whole-mentions), or the tags of single `words`",
       "`mentions`, or that of `adapter.start`"},
      {"structure", whole(config.structure, {1, task::newest_structure}), Use::result_if_set,
       "with `tagging = \"mentions\"`: the version of the [rules](explanation/structure.md) that "
       "find sentences, headings and listed terms. The head of `adapter.start` keeps its own",
       "the newest"},
      {"matching", whole(config.matching, {0, task::newest_matching}), Use::result_if_set,
       "`classification` with a head: 3 gives it [name features](how-to/label-names.md), and with "
       "them evidence; 2 ignores the phrases of names, and 1 also the context of values; 0 is a "
       "plain head, which PEFT can load. The head of `adapter.start` keeps its own",
       "3; 0 for an encoder without a recipe"},
      {"selected_words", flag(config.selected_words), Use::result_if_set,
       "such a head also has weights for words, which the run's first rounds select", "derived"},
      {"names", Values{&config.names.edit()}, Use::result_if_set,
       "further public names of the labels, each as `LABEL: NAME` or `LABEL: /PATTERN/`. "
       "`LABEL: code=CODE` and `LABEL: name=NAME` give another spelling of the label",
       "none, or those of `adapter.start`"},
  };
  std::ranges::move(settings_of(config.decoding), std::back_inserter(rows));
  return rows;
}

SettingRows settings_of(HeadConfig& config) {
  return {
      {"layer", whole(config.layer, {1, 1024}), Use::result_if_set,
       "the layer whose output the head reads, counted from 1; higher layers are not computed",
       "derived"},
      {"rounds", whole(config.rounds, {0, count.high}), Use::result_if_set,
       "the first rounds of `run.rounds`, which train only the head or the output adapter; the "
       "others train LoRA",
       "derived"},
      {"learning_rate", real(config.learning_rate, zero_or_more), Use::result_if_set,
       "peak learning rate of the head, for SGD with momentum on whitened features, and for "
       "gradients in clipping norms",
       "derived"},
      {"tokens", whole(config.tokens, {1, std::int64_t{1} << 40}), Use::result_if_set,
       "public upper bound on a hospital's training tokens, from which the traffic to a blind "
       "server is derived",
       "`patients` × `max_patient_tokens`"},
      {"output_tokens", whole(config.output_tokens, {0, 4096}), Use::result_if_set,
       "for a decoder: the most tokens whose logits its [output adapter](how-to/output-adapter.md) "
       "changes; 0 trains LoRA alone",
       "derived"},
  };
}

SettingRows settings_of(AdapterConfig& config) {
  return {
      {"mode", mode_choice(config.mode), Use::result,
       "which LoRA factors are trained "
       "([strategies.md](reference/strategies.md#which-factors-are-trained))"},
      {"rank", whole(config.rank, {1, 1024}), Use::result, "LoRA rank"},
      {"alpha", real(config.alpha, above_zero), Use::result,
       "LoRA alpha: the update of a matrix is (alpha / rank)·B·A"},
      {"targets", Words{&config.targets, {}}, Use::result,
       "LoRA target modules: the matrices of each layer that are adapted, from `q`, `k`, `v`, `o`, "
       "`gate`, `up` and `down`, or by PEFT's names such as `q_proj` or `c_attn`",
       "all"},
      {"blocks", text(config.blocks), Use::result_if_set,
       "layers that get an adapter: `all`, or `last:N` for [the last "
       "N](how-to/compute-backend.md#adapters-on-the-last-layers), which in an encoder end at "
       "`head.layer`"},
      {"invocation_tokens", Values{&config.invocation_tokens}, Use::result_if_set,
       "IDs of the tokens that open an answer, which make the adapter an [activated "
       "LoRA](how-to/activated-lora.md); `init --activated` finds them",
       "a plain adapter"},
      {"sentence_selector", flag(config.sentence_selector), Use::result_if_set,
       "for the task generation: also learn which sentences of an input its answer repeats, and "
       "[quote those that the model leaves out](how-to/quotes.md)"},
      {"start", path(config.start), Use::other,
       "an adapter or a finished run that training [starts from](how-to/start-adapter.md). Every "
       "hospital and the aggregator need a copy, unless an invitation carries it",
       "a new adapter"},
      {"public_pairs", path(config.public_pairs), Use::other,
       "a table of public or invented inputs and answers. Without `start`, `train` and `simulate` "
       "first learn it without noise, as a [public start](how-to/start-adapter.md#a-public-start)",
       "none"},
      {"frozen_factor", Values{&config.frozen_factor.edit()}, Use::result_if_set,
       "LoRA's frozen factor A, which `init` and `study create` [measure on public "
       "text](explanation/recipe.md#the-frozen-factor). In a file, the name of a `.factor` file in "
       "the same folder may stand for the list",
       "drawn from `run.seed`"},
  };
}

SettingRows settings_of(TrainingConfig& config) {
  return {
      {"recipe", whole(config.recipe, {0, 8}), Use::other,
       "8 turns on the [recipe](explanation/recipe.md), which derives the steps, the batch size "
       "and "
       "the learning rate and then replaces the defaults of these tables; 0 turns it off. [Other "
       "numbers](explanation/recipe.md#the-key-trainingrecipe) are read as 8",
       "0; 8 with `effort`"},
      {"effort", choice(config.effort, efforts), Use::other,
       "how much computing the recipe takes; more gives a better model at the same epsilon. "
       "`hippocrypt plan` shows the time of each"},
      {"epochs", real(config.epochs, {"above 0 and at most 1000", 0, 1000, Includes::high}),
       Use::other,
       "number of [epochs](how-to/training.md): how often a patient is sampled on average. The "
       "steps are derived from it",
       "by `effort`"},
      {"batch_size", whole(config.batch_size, count), Use::other,
       "expected number of patients in a hospital's batch, from which `privacy.sampling_rate` is "
       "derived",
       "by `effort`"},
      {"notes", whole(config.notes, {1, 1'000'000'000}), Use::result_if_set,
       "for a decoder without noise: the training notes of the largest hospital. With it, batches "
       "and epochs count notes instead of patients. `init` writes it if patients have several",
       "not given"},
      {"optimizer", choice(config.optimizer, optimizers), Use::result, "the hospitals' optimizer"},
      {"learning_rate", real(config.learning_rate, zero_or_more), Use::result,
       "peak learning rate, reached after the warm-up"},
      {"schedule", choice(config.schedule, schedules), Use::result,
       "how the learning rate changes over `rounds` × `steps_per_round` steps"},
      {"warmup_steps", whole(config.warmup_steps, {0, 1'000'000'000}), Use::result,
       "steps over which the rate rises to `learning_rate`; at most all steps"},
      {"final_learning_rate", real(config.final_learning_rate, zero_to_one), Use::result,
       "with `linear` and `cosine`: the fraction of `learning_rate` left at the last step"},
      {"beta1", real(config.beta1, decay), Use::result, "`adamw` only: decay of the mean gradient"},
      {"beta2", real(config.beta2, decay), Use::result,
       "`adamw` only: decay of the mean squared gradient"},
      {"epsilon", real(config.epsilon, above_zero), Use::result,
       "`adamw` only: added to the root of the mean squared gradient. The privacy budget is "
       "`privacy.epsilon`"},
      {"momentum", real(config.momentum, decay), Use::result, "`sgd` only: momentum factor"},
      {"weight_decay", real(config.weight_decay, zero_or_more), Use::result,
       "decoupled weight decay"},
      {"loss", choice(config.loss, losses), Use::result,
       "tokens that count in the loss. `completion` leaves out prompts and the turns of system and "
       "user. All tokens of a plain text count",
       R"(`"all"`; `"completion"` for every task but text)"},
      {"full_weight_loss", real(config.full_weight_loss, zero_or_more), Use::result_if_set,
       "loss of a decoder's whole answer below which a patient's clipped gradient [counts "
       "less](explanation/recipe.md#frequent-answers); with 0, all count alike"},
      {"backprop", choice(config.backprop, backprops), Use::result,
       "how gradients are computed. `top_gradient` is an "
       "[approximation](decisions/008-top-gradient.md) that needs no backward products, for the "
       "targets `o` and `down` only"},
      {"accumulate", whole(config.accumulate, {1, 1024}), Use::result,
       "gradient accumulation: micro-batches of `train_tiles` tiles per step, for larger batches "
       "without more memory"},
      {"max_note_tokens", whole(config.max_note_tokens, {8, 1'000'000}), Use::result,
       "maximum tokens per sequence. Without `[task]`, longer notes are truncated; with it, the "
       "default fits a window with its prompt and answer, and is 1,024 for generation"},
      {"max_patient_tokens", whole(config.max_patient_tokens, {8, 1'000'000}), Use::result,
       "maximum tokens per privacy unit and step, at least `max_note_tokens`. Without `[task]`, a "
       "patient's further notes are left out; with it, each step draws windows from all of them"},
      {"max_patient_answer_tokens", whole(config.max_patient_answer_tokens, {8, 1'000'000}),
       Use::result_if_set,
       "with an activated adapter: how many of `max_patient_tokens` may belong to answers. A step "
       "sends a blind server so many for each patient",
       "the answers' share of `max_patient_tokens`"},
      {"notes_per_patient", whole(config.notes_per_patient, {1, 1000}), Use::result_if_set,
       "public number of sequences that a step reserves for a patient, from which "
       "`max_patient_tokens` is derived; 1 halves the padding for a blind server",
       "not given"},
      {"max_hospital_tokens", whole(config.max_hospital_tokens, {1, std::int64_t{1} << 40}),
       Use::result_if_set,
       "public upper bound on the tokens whose hidden states a hospital keeps, from which the "
       "traffic to a blind server is derived; an encoder has `head.tokens` instead",
       "`patients` × `max_patient_tokens`"},
      {"hidden_states", choice(config.hidden_states, keepings), Use::other,
       "with `adapter.blocks`: `keep` the output of the frozen layers below the adapter on disk, "
       "or `recompute` it in every step. `auto` keeps it if that saves time within one run and "
       "there is no `[task]`. "
       "Keeping needs `privacy.patients` with a blind server, and is off with DP-Forward. An "
       "activated adapter keeps its inputs unless this is `recompute`, and always with a blind "
       "server"},
      {"reuse_hidden_states", flag(config.reuse_hidden_states), Use::other,
       "leave the hidden states on disk when the run finishes, for later runs on the same notes; a "
       "blind server can then tell whether the notes have changed"},
      {"activation_mib", whole(config.activation_mib, {0, 1 << 30}), Use::other,
       "memory limit in MiB for the activations of a micro-batch, and for a head's features; above "
       "it they are kept on disk, "
       "encrypted",
       "a third of the free memory; 256 for features"},
      {"cache", path(config.cache), Use::other,
       "folder for hidden states and activations that are kept on disk",
       "`hidden_states` beside the runs"},
      {"log_every", whole(config.log_every, count), Use::other,
       "`train` only: steps between two lines of progress"},
      {"checkpoint_every", whole(config.checkpoint_every, count), Use::other,
       "`train` only: steps between two checkpoints"},
      {"checkpoints_kept", whole(config.checkpoints_kept, {1, 1000}), Use::other,
       "`train` only: number of checkpoints that a run keeps"},
  };
}

SettingRows settings_of(EngineConfig& config) {
  return {
      {"type", choice(config.type, engine_kinds), Use::other,
       "what computes gradients: the built-in transformer on the compute backend, or a "
       "[PyTorch worker](how-to/gpu.md), to which the other keys apply"},
      {"device", text(config.device), Use::other,
       "PyTorch device, such as `cpu`, `cuda` or `cuda:1`; `auto` is `cuda` if there is one"},
      {"precision", choice(config.precision, precisions), Use::other,
       "data type of the frozen weights; `fp16` is for GPUs without `bf16`; `nf4` has 4 bits and "
       "needs bitsandbytes"},
      {"gradient_checkpointing", flag(config.gradient_checkpointing), Use::other,
       "computes each layer again in the backward pass, which saves memory and takes longer"},
      {"timeout_s", real(config.timeout_s, above_zero), Use::other,
       "seconds that the worker may take to load the model, or for one patient"},
  };
}

}  // namespace hippocrypt::federation
