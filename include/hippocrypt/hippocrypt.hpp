#pragma once
// Includes the whole public API.

#include "hippocrypt/aggregate.hpp"
#include "hippocrypt/code_match.hpp"
#include "hippocrypt/config.hpp"
#include "hippocrypt/events.hpp"
#include "hippocrypt/generation.hpp"
#include "hippocrypt/gradient_engine.hpp"
#include "hippocrypt/metric.hpp"
#include "hippocrypt/model.hpp"
#include "hippocrypt/note_source.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/plan.hpp"
#include "hippocrypt/result.hpp"
#include "hippocrypt/run.hpp"
#include "hippocrypt/run_options.hpp"
#include "hippocrypt/strategy.hpp"
