"""Gives a run its configuration: the caller's file, or one that `hippocrypt init` writes from keywords."""

from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, cast

from hippocrypt._notes import HospitalNotes, NoteFiles, Notes, ReadOptions, is_frame
from hippocrypt._program import HippocryptError, call, with_keywords
from hippocrypt._rows import names_of
from hippocrypt._run import Run
from hippocrypt._settings import Settings, flags_of, plain_scalar
from hippocrypt._tasks import words_of

if TYPE_CHECKING:
    import pandas

REQUIRED = {
    "notes": "a DataFrame or a path",
    "model": "the base model",
    "epsilon": "the privacy budget; 1 is strict, 8 is usual",
    "patients": "a round upper bound on a hospital's patients; it becomes public, so it is not counted from the notes"}
#: `init` writes these settings itself, so they can only be overridden afterwards.
WRITTEN_BY_INIT = ("run.name", "run.rounds", "hospital.", "secagg.enabled", "privacy.epsilon", "privacy.patients",
                   "model.path")
#: The program would look for these beside the configuration, which is not where the caller is.
OWN_FOLDERS = ("privacy.ledger_home", "training.cache", "server.hint_cache", "evaluation.terminology",
               "evaluation.assertion")
FOLDERS_OR_NAMES = ("model.path", "adapter.start")
PARTITION = ("hospitals", "partition_by", "dirichlet")
SPLIT_FILES = ("validation_file", "test_file")


def configuration(config: str | Path | None, study: Settings, settings: Settings | None,  # noqa: PLR0913
                  files: NoteFiles, notes: HospitalNotes | None, *, hospital: str | None = None,
                  several: bool = False, read_options: ReadOptions | None = None) -> list[object]:
    """Returns the configuration and its overrides as arguments of a command."""
    if not study:
        return [*([] if config is None else [config]), *flags_of(settings),
                *files.flags(notes, hospital, several=several, read_options=read_options)]
    if config is not None:
        raise TypeError(f"unexpected keyword {next(iter(study))}= beside a configuration; change that with settings=")
    divides = any(study.get(key) is not None for key in PARTITION)
    is_optional = {"patients": study.get("internal") or study.get("start") or divides,
                   "model": study.get("effort") == "quick" or study.get("start"),
                   "epsilon": study.get("internal") or study.get("start")}
    missing = [f"{key}= ({what})" for key, what in REQUIRED.items()
               if {**study, "notes": notes}.get(key) is None and not is_optional.get(key)]
    if missing or notes is None:
        raise TypeError("without a configuration, give " + " and ".join(missing))
    answers = {key: plain_answer(value) for key, value in study.items()}
    settings = {"run.name": answers.pop("name", None) or "study", **with_absolute_paths(settings or {})}
    named = answers.pop("hospital", hospital)
    file = files.new_config()
    for key in SPLIT_FILES:
        if answers.get(key) is not None:
            answers[key] = files.path_of(cast("Notes", answers[key]))
    if is_frame(answers.get("names")):
        answers["names"] = files.table_of(cast("pandas.DataFrame", answers["names"]))
    words = [f"--kinds={kind}" for kind in names_of(answers.pop("kinds", None))] + words_of(answers)
    words += words_of({"label_name" if key == "label_names" else key: one for key, one in (read_options or {}).items()})
    if divides and not isinstance(notes, (list, tuple, Mapping)):  # A column "hospital" stays in the table.
        words += words_of({"notes": files.path_of(notes), "hospital": named})
    else:
        charges_account = not (answers.get("practice") or answers.get("internal")
                               or settings.get("privacy.ledger") == "run")
        words += notes_flags(files, notes, named, several=several, charges_account=charges_account)
    later = {key: settings.pop(key) for key in list(settings) if key.startswith(WRITTEN_BY_INIT)}
    if str(settings.get("aggregation.strategy")).startswith("python."):  # Only the simulation knows that name.
        later["aggregation.strategy"] = settings.pop("aggregation.strategy")
    try:
        call("init", f"--output={file}", *words, *flags_of(settings), text=True)
    except HippocryptError as error:
        raise HippocryptError(with_keywords(str(error)), error.exit_code, code=error.code) from None
    return [file, *flags_of(later)]


def notes_flags(files: NoteFiles, notes: HospitalNotes, named: object, *, several: bool,
                charges_account: bool) -> list[str]:
    """Returns the flags --notes and --hospital. `init` finds out which files of a list are one hospital's splits."""
    if isinstance(notes, (list, tuple)):
        if any(map(is_frame, notes)):
            raise TypeError("a list of notes holds paths; pass DataFrames as {hospital: notes}, or as test_file=")
        paths = [files.path_of(one, keeps_name=True) for one in notes]
        return words_of({"notes": paths, "hospital": named})
    words: list[str] = []
    for name, path in files.paths(notes, None if named is None else str(named), several).items():
        # Without an account, `init` would call the hospital after a copy's random name.
        is_nameless = name is None and files.is_copy(path) and not charges_account
        words += words_of({"notes": path, "hospital": "hospital" if is_nameless else name})
    return words


def plain_answer(value: object) -> object:
    if isinstance(value, Run):
        return value.adapter
    return plain_scalar(value) if getattr(value, "ndim", None) == 0 else value


def with_absolute_paths(settings: Settings) -> dict[str, object]:
    found = dict(settings)
    for key in filter(settings.get, (*OWN_FOLDERS, *FOLDERS_OR_NAMES)):
        path = Path(str(settings[key])).expanduser()
        if key in OWN_FOLDERS or path.exists():
            found[key] = path.absolute()
    return found
