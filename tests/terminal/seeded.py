"""Seeds the noise and the keys of the real programs."""

from pathlib import Path


def seeded_entropy(program: Path) -> dict[str, str]:
    """Returns the variables with which the programs of a build draw the same bytes in every run."""
    library = (program.parents[1] / "tests/testing_program/libseeded_entropy.so").resolve(strict=True)
    # The address sanitizer would refuse a library that is loaded before its own.
    return {"LD_PRELOAD": str(library), "ASAN_OPTIONS": "verify_asan_link_order=0"}
