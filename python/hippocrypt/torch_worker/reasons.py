"""Words what the user must hear. The program shows nothing else that the worker or its libraries print."""

PACKAGES = {"torch", "transformers", "peft", "accelerate", "numpy"}
MEMORY_SIGNS = ("out of memory", "can't allocate memory", "_ALLOC_FAILED", "bad_alloc", "MemoryError")
LESS_MEMORY = {"gradients": "set engine.gradient_checkpointing = true, lower training.max_note_tokens, ",
               "advance": "lower --batch, ", "padded_states": "lower --batch, "}

# The answer to `open` carries these, under the codes that model/engine/torch_engine.cpp knows.
notices: dict[str, str] = {}


def first_line(message: object) -> str:
    return next(iter(str(message).strip().splitlines()), "").rstrip(".")


def explain_memory(error: Exception, kind: str) -> None:
    """Raises a MemoryError with the remedies for this kind of request, if the error is a lack of memory."""
    if isinstance(error, MemoryError) or any(sign in str(error) for sign in MEMORY_SIGNS):
        when = " while loading the model" if kind == "open" else ""
        raise MemoryError(f"ran out of memory{when}; {LESS_MEMORY.get(kind, '')}choose a lower precision "
                          "(down to nf4) or a smaller model, or free the device")


def cause_of(error: Exception) -> str:
    """Returns a clause that follows "the PyTorch worker"."""
    text = first_line(error)
    if isinstance(error, ModuleNotFoundError) and error.name in PACKAGES:
        return f'lacks the package {error.name}; run pip install ".[torch]" in the source folder'
    if isinstance(error, MemoryError):
        return text or "ran out of memory"
    if " does not have a deterministic implementation" in text:
        return (f"needs {text.partition(' does not have')[0]}, which is not deterministic on this device; "
                "choose another model, or the device cpu")
    if "by peer" in text:
        return "lost its connection to another rank, which has ended; if the run has not finished, resume it"
    return f"failed: {text or type(error).__name__}"
