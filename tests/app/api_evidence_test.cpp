// A case's answer names the note and the bytes of its evidence.

#include <gtest/gtest.h>

#include "hippocrypt/model.hpp"
#include "tests/app/api_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::app {
namespace {

TEST_F(ApiRunTest, EvidenceLiesInTheCallersNotes) {
  std::string table = "patient_id,text,label\n";
  for (int i = 0; i < 60; ++i)
    table += fmt::format("p{0},Report {0} is of the {1}.,{1}\n", i, i % 2 == 0 ? "lung" : "colon");
  write("notes.csv", table);
  write("sites.toml",
        "[model]\npath = '" + in_source("data/encoder") +
            "'\n"
            "[task]\ntype = 'classification'\nlabels = ['colon', 'lung']\n"
            "case = 'patient'\n[training]\nrecipe = 8\n[privacy]\ninternal = true\npatients = 60\n"
            "ledger_home = 'home'\n[encryption]\noracle = 'plain-int8'\n"
            "[[hospital]]\nname = 'north'\nnotes = 'notes.csv'\n");
  options_.runs = folder() / "runs";
  const auto run = hippocrypt::train(succeeded(Config::load(folder() / "sites.toml")), options_);
  ASSERT_TRUE(run) << run.error().detail;
  auto opened = hippocrypt::Model::open({.run = run->folder().string()});
  ASSERT_TRUE(opened) << opened.error().detail;
  const std::vector<std::string> texts{"Slept well.", "Größe: 3 cm.\n\nWedge of the lung."};
  const std::vector<FieldAnswer> answers = succeeded(opened->classify_case(texts));
  ASSERT_EQ(answers.at(0).evidence.size(), 1U);
  const ValueEvidence& found = answers[0].evidence[0];
  EXPECT_EQ(found.value, "lung");
  EXPECT_EQ(found.text, "Wedge of the lung.");
  EXPECT_EQ(texts.at(found.note).substr(found.begin, found.end - found.begin), found.text);
}

}  // namespace
}  // namespace hippocrypt::app
