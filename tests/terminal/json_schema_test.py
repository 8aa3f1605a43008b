"""Validates generated answers with the jsonschema package.

Each of the 20 schemas gets 12 answers; HIPPOCRYPT_SCHEMA_ANSWERS=1000 asks for more.
"""

import importlib.util
import json
import os
import shutil
import sys
import unittest
from datetime import datetime, time
from typing import Any

SYSTEM_PYTHON = "/usr/bin/python3"
if importlib.util.find_spec("jsonschema") is None and sys.executable != SYSTEM_PYTHON:
    os.execv(SYSTEM_PYTHON, [SYSTEM_PYTHON, *sys.argv])  # scripts/setup installs the package for that one.

import jsonschema  # noqa: E402
from program import MODEL, ProgramTest  # noqa: E402

ANSWERS = int(os.environ.get("HIPPOCRYPT_SCHEMA_ANSWERS", "12"))
Schema = dict[str, Any]


def record(**properties: Schema) -> Schema:
    return {"type": "object", "properties": properties, "required": list(properties), "additionalProperties": False}


def text(**keywords: object) -> Schema:
    return {"type": "string", **keywords}


def tagged(kind: str, name: str) -> Schema:
    """Returns a pydantic model whose tag has a default, and is therefore not required."""
    return {"type": "object", "properties": {"kind": {"const": kind, "default": kind}, name: {"type": "boolean"}}}


SEVERITY = {"title": "Severity", "enum": ["mild", "moderate", "severe"], "type": "string"}
DRAFT_4, DRAFT_7 = "http://json-schema.org/draft-04/schema#", "http://json-schema.org/draft-07/schema#"
SCHEMAS: dict[str, Schema] = {
    "allOf around a reference": record(s={"allOf": [{"$ref": "#/definitions/S"}], "default": "mild"})
    | {"definitions": {"S": SEVERITY}},
    "allOf of objects": {"allOf": [{"properties": {"n": {"type": "integer", "minimum": 3}}, "required": ["n"]},
                                   {"properties": {"n": {"maximum": 40}, "s": SEVERITY}}]},
    "discriminator": {"$defs": {"Drug": tagged("drug", "oral"), "Test": tagged("test", "normal")},
                      "discriminator": {"propertyName": "kind"},
                      "oneOf": [{"$ref": "#/$defs/Drug"}, {"$ref": "#/$defs/Test"}]},
    "overlapping oneOf": record(a={"oneOf": [{"enum": [1, 2, "x"]}, {"enum": [2.0, 3, "x"]}]},
                                b={"type": "object", "properties": {"p": {"type": "null"}, "q": {"type": "null"}},
                                   "oneOf": [{"required": ["p"]}, {"required": ["q"]}]}),
    "optional values": record(a={"anyOf": [text(maxLength=4), {"type": "null"}], "default": None},
                              b={"type": ["string", "null"], "enum": ["F", "C"]},
                              c={"type": ["integer", "null"], "maximum": -5}, d={"type": "boolean", "nullable": True}),
    "integer ranges": record(a={"type": "integer", "minimum": 0, "maximum": 10},
                             b={"type": "integer", "exclusiveMinimum": -120.5, "exclusiveMaximum": -17}),
    "number ranges": record(a={"type": "number", "exclusiveMinimum": 0, "exclusiveMaximum": 0.001},
                            b={"type": "number", "minimum": -36.65, "maximum": -36.6}),
    "draft 4 bounds": {"$schema": DRAFT_4, "type": "number", "minimum": 999.9, "exclusiveMinimum": True,
                       "maximum": 1000, "exclusiveMaximum": True},
    "unbounded numbers": record(a={"type": "integer"}, b={"type": "number"}),
    "multiples": record(a={"type": "integer", "multipleOf": 7}, b={"type": "number", "multipleOf": 0.25}),
    "dates": {"type": "array", "items": text(format="date"), "minItems": 2, "maxItems": 2},
    "times": record(a=text(format="time"), b=text(format="date-time")),
    "addresses": record(a=text(format="email", maxLength=12), b=text(format="ipv4")),
    "identifier": text(format="uuid"),
    "lengths": {"type": "array", "items": text(minLength=2, maxLength=3), "minItems": 1},
    "patterns": record(icd=text(pattern=r"^[A-TV-Z]\d{2}(\.\d{1,2})?$"), b=text(pattern=r'\S["\\ä]', maxLength=5)),
    "tuples": record(a={"type": "array", "prefixItems": [{"type": "boolean"}, SEVERITY], "minItems": 2, "maxItems": 2},
                     b={"type": "array", "items": SEVERITY, "uniqueItems": True, "minItems": 2}),
    "zod": {"$schema": DRAFT_7, "$ref": "#/definitions/N", "definitions": {"N": record(
        a={"type": "array", "items": [{"type": "integer", "exclusiveMinimum": 0}], "minItems": 1, "maxItems": 1},
        b={"anyOf": [{"not": {}}, {"$ref": "#/definitions/N/properties/a/items/0"}]})}},
    "dictionary": {"type": "object", "additionalProperties": SEVERITY, "propertyNames": {"pattern": "^[a-z]{1,5}$"}},
    "recursion": record(s=SEVERITY, parts={"type": "array", "items": {"$ref": "#"}}),
}

# The package checks times only if a further one is installed.
FORMATS = jsonschema.FormatChecker()
FORMATS.checks("time", ValueError)(lambda value: time.fromisoformat(value).tzinfo is not None)
FORMATS.checks("date-time", ValueError)(lambda value: datetime.fromisoformat(value).tzinfo is not None)


class JsonSchemaTest(ProgramTest):
    def test_every_answer_validates(self) -> None:
        wrappers = ["{}", '{{"type": "json_schema", "json_schema": {{"name": "n", "strict": true, "schema": {}}}}}',
                    '{{"type": "function", "function": {{"name": "n", "parameters": {}}}}}']
        finishes = set()
        for index, (name, schema) in enumerate(SCHEMAS.items()):
            validator = jsonschema.validators.validator_for(schema)(schema, format_checker=FORMATS)
            (self.folder / "schema.json").write_text(wrappers[index % 3].format(json.dumps(schema)))
            printed = self.succeed("generate", "--model", MODEL, "--prompt", "Facts:", "--schema", "schema.json",
                                   "--batch", str(ANSWERS), "--temperature", "3", "--top-k", "0", "--top-p", "1",
                                   "--max-tokens", "56", "--backend", "plain-int8", "--threads", "1", "--json")
            outputs = json.loads(printed)["outputs"]
            with self.subTest(name):
                self.assertEqual(len(outputs), ANSWERS)
                self.assertGreater(len({output["text"] for output in outputs}), 1)
                for output in outputs:
                    validator.validate(json.loads(output["text"]))
                    finishes.add(output["finish"])
        self.assertEqual(finishes, {"stop", "length"})

    def test_an_answer_that_was_closed_early_warns_once(self) -> None:
        shutil.copytree(MODEL, self.folder / "chat")
        template = ("{% for m in messages %}<|im_start|>{{ m.role }}\n{{ m.content }}<|im_end|>\n{% endfor %}"
                    "{% if add_generation_prompt %}<|im_start|>assistant\n{% endif %}")
        (self.folder / "chat/tokenizer_config.json").write_text(json.dumps({"chat_template": template}))
        for schema, warnings in (text(), 1), ({"const": 1}, 0):
            (self.folder / "schema.json").write_text(json.dumps(schema))
            for flags in ["--prompt=Pain"], ["--message=Pain"], ["--prompt=Pain", "--json"]:
                process = self.start("generate", "--model", "chat", "--greedy", "--max-tokens", "4",
                                     "--schema", "schema.json", *flags)
                output, errors = process.communicate()
                self.assertEqual(errors.count("warning: an answer was closed early"), warnings, errors)
                answer = json.loads(output)
                if "--json" in flags:
                    self.assertEqual(answer["outputs"][0]["finish"], "length" if warnings else "stop")


if __name__ == "__main__":
    unittest.main()
