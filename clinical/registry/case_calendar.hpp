#pragma once
// Finds the case of one patient that a note belongs to by its date.

#include <cstdint>
#include <map>
#include <string>

#include "clinical/registry/date_column.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"

namespace hippocrypt::notes {

class CaseCalendar {
 public:
  /// Holds the days by which a note may precede and follow its case.
  struct Window {
    int before = 0, after = 0;
  };
  struct Match {
    std::uint32_t group = no_number;
    bool is_contested = false;  ///< The windows of several cases hold the note.
    bool is_undecided = false;  ///< Its case depends on an unknown day, so it has none.
  };

  void add(DaySpan days, const std::string& id, std::uint32_t group);
  /// Returns the nearest case whose window holds the note; of two, that is the earlier.
  Match find(DaySpan days, Window window) const;

 private:
  /// The keys have the ID, so that the order of the rows breaks no tie.
  using WholeDates = std::map<std::pair<int, std::string>, std::uint32_t>;

  WholeDates::const_iterator nearest_whole(int day, Window window, Match& match) const;
  Match find_day(int day, Window window) const;

  WholeDates whole_;
  /// Has up to two cases for each month or year, which shows whether there are several.
  std::multimap<DaySpan, std::uint32_t> partial_;
};

}  // namespace hippocrypt::notes
