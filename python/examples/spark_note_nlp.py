"""Reads OMOP's NOTE from Parquet, and writes a model's findings as NOTE_NLP in Parquet.

spark-submit spark_note_nlp.py RUN NOTE_FOLDER NOTE_NLP_FOLDER
"""

import sys

import hippocrypt
from pyspark.sql import SparkSession, Window, functions

COLUMNS = """note_nlp_id int, note_id long, section_concept_id int, snippet string, `offset` string,
    lexical_variant string, note_nlp_concept_id int, note_nlp_source_concept_id int, nlp_system string,
    nlp_date string, nlp_datetime string, term_exists string, term_temporal string, term_modifiers string"""

run, source, target = sys.argv[1:]
spark = SparkSession.builder.config("spark.sql.session.timeZone", "UTC").getOrCreate()
model = hippocrypt.Model(run, threads=1)  # Spark runs one task on each core.
model.close()  # Only the workers need it in memory.

notes = spark.read.parquet(source).select(functions.col("note_id").cast("long"), "note_text")
rows = notes.mapInPandas(lambda frames: map(model.note_nlp, frames), COLUMNS)
rows.withColumns({
    "note_nlp_id": functions.row_number().over(Window.orderBy("note_id", "note_nlp_id")),
    "nlp_date": functions.to_date("nlp_date"),
    "nlp_datetime": functions.to_timestamp("nlp_datetime"),
}).write.parquet(target)
