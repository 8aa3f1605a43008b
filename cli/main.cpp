#include "cli/commands/command_table.hpp"

int main(int argc, char** argv) { return hippocrypt::cli::run_command(argc, argv); }
