#pragma once
// Describes the service of one model in OpenAPI 3.0.

#include <string>

#include "app/inference/writers/result_rows.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// Returns "/v1/extract" or "/v1/classify".
std::string table_route(const task::TaskConfig& task);

std::string openapi_description(const task::TaskConfig& task, const ResultRows& table,
                                bool has_token);

}  // namespace hippocrypt::app
