// The documents and files that a run hands out.

#include <archive.h>
#include <archive_entry.h>
#include <ctime>
#include <fstream>
#include "app/common/scratch_folder.hpp"
#include "app/common/without_exceptions.hpp"
#include "app/records/report/run_report.hpp"
#include "base/file.hpp"
#include "cli/console/files.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/statement_page.hpp"
#include "cli/support/version.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "hippocrypt/run.hpp"
#include "task/config/answer_grammar.hpp"

namespace hippocrypt::cli {
namespace {

Result<std::string> shareable_report_in(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto run, Run::open(folder));
  return run.report({true, version_line()});
}

/// Sends those of the files that exist as a zip archive, without holding one in memory.
void send_zip(net::HttpExchange& exchange, const std::string& name,
              const std::vector<std::filesystem::path>& files, mode_t mode) {
  const auto send = [](archive*, void* client, const void* bytes, std::size_t size) -> la_ssize_t {
    const bool is_sent =
        static_cast<net::HttpExchange*>(client)->send({static_cast<const char*>(bytes), size});
    return is_sent ? static_cast<la_ssize_t>(size) : -1;
  };
  exchange.begin(attachment("application/zip", name + ".zip"));
  const std::unique_ptr<archive, int (*)(archive*)> zip{archive_write_new(), archive_write_free};
  archive_write_set_format_zip(zip.get());
  archive_write_set_bytes_in_last_block(zip.get(), 1);
  archive_write_open(zip.get(), &exchange, nullptr, send, nullptr);
  for (const auto& path : files) {
    std::ifstream file{path, std::ios::binary | std::ios::ate};
    if (!file) continue;
    const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry{archive_entry_new(),
                                                                         archive_entry_free};
    archive_entry_set_pathname(entry.get(), (name / path.filename()).c_str());
    archive_entry_set_mode(entry.get(), S_IFREG | mode);
    archive_entry_set_mtime(entry.get(), std::time(nullptr), 0);
    archive_entry_set_size(entry.get(), file.tellg());
    if (archive_write_header(zip.get(), entry.get()) != ARCHIVE_OK) return;
    for_each_piece(file.seekg(0), [&zip](std::string_view piece) {
      return archive_write_data(zip.get(), piece.data(), piece.size()) >= 0;
    });
  }
}

/// Packs only the adapter and what its statement covers, whatever else lies in the adapter's
/// folder.
Status send_adapter(net::HttpCall& call, const Workplace& workplace) {
  const std::string &run = call.names[0], &format = call.names[1];
  if (format != "peft" && format != "gguf") {
    return Error{Errc::not_found, "there is no format '" + format + "'; ask for peft or gguf"};
  }
  HIPPOCRYPT_TRY(const auto adapter, workplace.adapter_of(run));
  HIPPOCRYPT_TRY(const auto scratch, app::ScratchFolder::create("console"));
  const auto made = scratch->next();
  std::vector files{made / "privacy_statement.html"};
  HIPPOCRYPT_TRY(const std::string statement, shareable_report_in(adapter.parent_path()));
  HIPPOCRYPT_TRY_VOID(write_file_atomically(files.front(), as_bytes(statement)));
  for (const char* name :
       {"privacy_statement.json", "adapter_record.json", "README.md", "result.html",
        "evaluation.json", "chat_template.jinja", task::answer_grammar_file}) {
    files.push_back(adapter / name);
  }
  if (format == "peft") {
    files.insert(files.end(),
                 {adapter / "adapter_config.json", adapter / "adapter_model.safetensors",
                  adapter / "head.json", adapter / "mentions.py", adapter / "note_structure.py",
                  adapter / "labels.py"});
  } else {
    files.push_back(made / "adapter.gguf");
    HIPPOCRYPT_TRY_VOID(output_of(
        {"adapter", "export", "--adapter=" + adapter.string(), "--gguf=" + files.back().string()},
        call.exchange));
  }
  const auto history = federation::read_statement(adapter);
  send_zip(call.exchange, run + '-' + format, files,
           history && !history->lacks_noise() ? 0644 : 0600);
  return {};
}

}  // namespace

void add_download_routes(net::HttpRouter& router, Workplace& workplace) {
  const auto add_page = [&](const char* pattern, auto make) {
    add_route(router, "GET", pattern, [&workplace, make](net::HttpCall& call) -> Status {
      HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
      HIPPOCRYPT_TRY(std::string page, make(call, folder));
      answer_page(call.exchange, std::move(page));
      return {};
    });
  };
  add_page("/api/runs/*/report", [&workplace](const auto& call, const auto& folder) {
    if (call.query.contains("shareable")) return shareable_report_in(folder);
    // Whoever may only watch from another machine sees no notes.
    return app::without_exceptions([&] {
      return app::internal_report_of(folder, version_line(),
                                     is_at_this_machine(call.exchange, workplace.paths()));
    });
  });
  add_page("/api/runs/*/result",
           [](const auto&, const auto& folder) { return shareable_report_in(folder); });
  add_page("/api/runs/*/statement/*",
           [](const auto& call, const auto& folder) -> Result<std::string> {
             HIPPOCRYPT_TRY(const Json statement,
                            json_of({"budget", folder.string(), "--statement"}, call.exchange));
             return statement_page(statement, call.names.back());
           });
  add_route(router, "GET", "/api/runs/*/adapter/*",
            [&](auto& call) { return send_adapter(call, workplace); });
}

}  // namespace hippocrypt::cli
