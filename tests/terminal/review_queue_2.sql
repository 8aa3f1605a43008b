PRAGMA user_version = 2;
BEGIN TRANSACTION;
CREATE TABLE about (body TEXT NOT NULL);
INSERT INTO "about" VALUES('{"cases_file":"","fields":[{"multi_label":false,"name":"site","names":["",""],"values":["colon","lung"]},{"multi_label":false,"name":"p_stage","names":["",""],"values":["early","late"]}],"label_column":"","marks":{"7e8bff0f3dae":"hippocrypt-model:not-private-review-queue"},"matches_by_text":false,"salt":"0124514938d0032e737b57d1d658ab37"}');
CREATE TABLE bodies (id INTEGER PRIMARY KEY, body TEXT NOT NULL);
INSERT INTO "bodies" VALUES(1,'{"case_id":"p400","fields":[{"chosen":["late"],"is_open":true,"likeliest":[{"begin":0,"end":0,"note":0,"probability":0.542155,"value":"late"},{"begin":0,"end":0,"note":0,"probability":0.457845,"value":"early"}],"name":"p_stage"}],"goal":{"basis":"79995853c19b87d8","field":"","of_fields":{},"target":0.95,"value":""},"is_check":false,"is_text_dropped":false,"key":"4e53d258af07744c3f689eab","model":"7e8bff0f3dae","notes":[{"digest":"n8ed825b29acacd5dabc9","note":"400a","text":"Report 400 é.\n\n=CMD() <script>alert(1) Größe 😀 of the colon."},{"digest":"n01d14c3ec9054f0ef677","note":"400b","text":"The slides are pending."}],"other_fields":[],"patient":"p400","place":{"is_part":false,"name":"f8baa4db8b9ce2678de91eacc21d77d7","owner":"de1e653ade53d85a1070d95cf0c6095d"},"text_id":"bd522529ed11406b5c3f77701cd05fe3"}');
INSERT INTO "bodies" VALUES(2,'{"case_id":"p408","fields":[{"chosen":["colon"],"is_open":false,"likeliest":[{"begin":15,"end":60,"note":0,"probability":0.999977,"value":"colon"},{"begin":0,"end":0,"note":0,"probability":2.26417e-05,"value":"lung"}],"name":"site"},{"chosen":["late"],"is_open":true,"likeliest":[{"begin":0,"end":0,"note":0,"probability":0.542155,"value":"late"},{"begin":0,"end":0,"note":0,"probability":0.457845,"value":"early"}],"name":"p_stage"}],"goal":{"basis":"79995853c19b87d8","field":"","of_fields":{},"target":0.95,"value":""},"is_check":true,"is_text_dropped":false,"key":"7c95e35be579b5331ca8258c","model":"7e8bff0f3dae","notes":[{"digest":"n71b6f6abcd88858b8c0e","note":"408a","text":"Report 408 é.\n\n=CMD() <script>alert(1) Größe 😀 of the colon."},{"digest":"n01d14c3ec9054f0ef677","note":"408b","text":"The slides are pending."}],"other_fields":[],"patient":"p408","place":{"is_part":false,"name":"95c869a497d65661b012d7a36bd05630","owner":"b7cb6a13795255b5b73e9be399e9d571"},"text_id":"db80fca1982eca8753b4ee1e3fd24df0"}');
CREATE TABLE cases (id INTEGER PRIMARY KEY, text_id TEXT NOT NULL UNIQUE, patient TEXT NOT NULL,
                      state INTEGER DEFAULT 0, is_check INTEGER, is_changed INTEGER,
                      is_decided INTEGER, shown INTEGER DEFAULT 0, fields TEXT, words TEXT);
INSERT INTO "cases" VALUES(1,'bd522529ed11406b5c3f77701cd05fe3','P400',2,0,0,1,0,'
p_stage
','p400
p400
400a
400b
late
');
INSERT INTO "cases" VALUES(2,'db80fca1982eca8753b4ee1e3fd24df0','P408',1,1,0,0,0,'
site
p_stage
','p408
p408
408a
408b
');
CREATE TABLE decisions (serial INTEGER PRIMARY KEY AUTOINCREMENT, id INTEGER NOT NULL,
                          is_migrated INTEGER NOT NULL, body TEXT NOT NULL);
INSERT INTO "decisions" VALUES(1,1,1,'{"digests":["n8ed825b29acacd5dabc9","n01d14c3ec9054f0ef677"],"field":"p_stage","is_of_part":false,"key":"4e53d258af07744c3f689eab","model":"7e8bff0f3dae","reviewer":"","source":"release 0.3.0","time":"","values":["late"]}');
CREATE TABLE keys (key TEXT PRIMARY KEY, id INTEGER NOT NULL) WITHOUT ROWID;
INSERT INTO "keys" VALUES('4e53d258af07744c3f689eab',1);
INSERT INTO "keys" VALUES('7c95e35be579b5331ca8258c',2);
CREATE TABLE model (body TEXT NOT NULL);
INSERT INTO "model" VALUES('{"basis":"79995853c19b87d8","by_case":{"of_fields":[[{"confidence":0.9999786032857173,"is_right":true},{"confidence":0.9999773583365168,"is_right":true}],[{"confidence":0.999968610639815,"is_right":true},{"confidence":0.5421549764140258,"is_right":false}]],"of_labels":[[0.9999786032857173,0.9999773583365168],[0.9999714937406436,0.9999698046640536],[0.4578450235859742,0.9999510785238876],[0.999968610639815,0.999968610639815]]},"by_note":{"of_fields":[[{"confidence":0.5248918138823861,"is_right":true},{"confidence":0.5069397938891058,"is_right":true}],[{"confidence":0.9999619506567652,"is_right":true},{"confidence":0.5125249633115688,"is_right":true}]],"of_labels":[[0.5248918138823861,0.5069397938891058],[0.999971466684984,0.47972631331717913],[0.5125249633115688,0.4503171801012007],[0.9999619506567652,0.5496828198987993]]},"fields":[{"multi_label":false,"name":"site","names":["",""],"values":["colon","lung"]},{"multi_label":false,"name":"p_stage","names":["",""],"values":["early","late"]}],"identity":"07fda2ddd45aca429ad75026db843654ebdbac714aff3209f617c4ca2c43c584","marks":"hippocrypt-model:not-private-review-queue","salt":"835441032864696397"}');
CREATE TABLE places (name TEXT, owner TEXT, id INTEGER, is_current INTEGER NOT NULL,
                       PRIMARY KEY (name, owner, id)) WITHOUT ROWID;
INSERT INTO "places" VALUES('95c869a497d65661b012d7a36bd05630','b7cb6a13795255b5b73e9be399e9d571',2,1);
INSERT INTO "places" VALUES('f8baa4db8b9ce2678de91eacc21d77d7','de1e653ade53d85a1070d95cf0c6095d',1,1);
CREATE TABLE withdrawn (hash TEXT PRIMARY KEY) WITHOUT ROWID;
CREATE INDEX cases_by_turn ON cases (state, shown);
CREATE INDEX cases_by_state ON cases (state, is_check, is_changed);
CREATE INDEX places_by_owner ON places (owner);
CREATE INDEX places_by_id ON places (id);
CREATE INDEX decisions_by_id ON decisions (id);
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('decisions',1);
COMMIT;
