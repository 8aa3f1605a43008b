# Rules that no compiler checks: layers, sizes, links of the documentation, and that the blind server
# links no client.
set(scripts ${PROJECT_SOURCE_DIR}/scripts)

add_test(NAME House.LayersAndSizes COMMAND Python3::Interpreter ${scripts}/check_layers.py)
add_test(NAME House.PlantedViolationsAreFound
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/check_layers_test.py)
set_tests_properties(House.LayersAndSizes House.PlantedViolationsAreFound
  PROPERTIES LABELS unit TIMEOUT 60)
add_test(NAME House.LinksInDocumentation
         COMMAND Python3::Interpreter ${scripts}/check_docs.py links)
add_test(NAME House.BrokenDocumentationIsFound
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/check_docs_test.py)
add_test(NAME House.NoticeCodes
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/notice_codes_test.py)
add_test(NAME House.GuaranteeWording
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/guarantee_wording_test.py)
add_test(NAME House.NoCodeMatchesAMessage
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/message_matching_test.py)
add_test(NAME House.SlowGroups
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/slow_groups_test.py)
add_test(NAME House.BuildProgress
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/build_progress_test.py)
add_test(NAME House.EverydayTests
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/everyday_test.py ${PROJECT_BINARY_DIR})
set_tests_properties(House.GuaranteeWording House.NoticeCodes House.LinksInDocumentation House.BrokenDocumentationIsFound
  House.NoCodeMatchesAMessage House.SlowGroups House.BuildProgress House.EverydayTests
  PROPERTIES LABELS unit TIMEOUT 60)
if(TARGET hippocrypt)
  hippocrypt_tests_run(hippocrypt hippocrypt-server hippocrypt-aggregator actors_test)
  add_test(NAME House.ExamplesInDocumentation
           COMMAND Python3::Interpreter ${scripts}/check_docs.py commands --program $<TARGET_FILE:hippocrypt>
                   README.md docs/tutorials/1-ideas.md docs/tutorials/registry.md
                   docs/how-to/simulate.md docs/how-to/models.md docs/how-to/budgets.md docs/how-to/deidentify.md
                   docs/reference/notes.md docs/reference/patients.md docs/how-to/terms.md
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  add_test(NAME House.GeneratedReferences
           COMMAND Python3::Interpreter ${scripts}/write_references.py --check --program $<TARGET_FILE:hippocrypt>)
  set_tests_properties(House.GeneratedReferences PROPERTIES LABELS unit TIMEOUT 120)
  # CTest gives a folder's label only to the tests that run in it.
  set_tests_properties(House.ExamplesInDocumentation PROPERTIES LABELS "slow;tests/house" TIMEOUT 600)
endif()
add_test(NAME House.SystemdUnits
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/systemd_units_test.py)
set_tests_properties(House.SystemdUnits PROPERTIES LABELS unit+network TIMEOUT 60)

# hippocrypt_link_closure(out target): every target of ours that `target` links, itself included.
function(hippocrypt_link_closure out target)
  set(open ${target})
  set(closed "")
  while(open)
    list(POP_FRONT open next)
    string(REGEX REPLACE "^\\$<LINK_ONLY:(.*)>$" "\\1" next "${next}")
    if(NOT TARGET ${next})
      continue()
    endif()
    get_target_property(imported ${next} IMPORTED)
    if(imported OR next IN_LIST closed)
      continue()
    endif()
    list(APPEND closed ${next})
    foreach(property LINK_LIBRARIES INTERFACE_LINK_LIBRARIES)
      get_target_property(linked ${next} ${property})
      if(linked)
        list(APPEND open ${linked})
      endif()
    endforeach()
  endwhile()
  set(${out} ${closed} PARENT_SCOPE)
endfunction()

# hippocrypt_blind_test(name targets...): a test that nothing which these targets link is a client's.
function(hippocrypt_blind_test name)
  set(closure "")
  foreach(target IN LISTS ARGN)
    if(TARGET ${target})  # not every preset builds every folder
      hippocrypt_link_closure(more ${target})
      list(APPEND closure ${more})
    endif()
  endforeach()
  list(REMOVE_DUPLICATES closure)
  set(libraries "")
  foreach(target IN LISTS closure)
    if(target STREQUAL "privacy_accounting")  # arithmetic on the numbers of a public configuration
      continue()
    endif()
    if(target MATCHES "client|hospital|app_hub|model_text|privacy|notes")
      message(SEND_ERROR "${ARGN} must stay blind, but would link ${target}.")
    endif()
    get_target_property(type ${target} TYPE)
    if(type MATCHES "STATIC_LIBRARY|EXECUTABLE")
      list(APPEND libraries $<TARGET_FILE:${target}>)
    endif()
  endforeach()
  if(libraries)
    add_test(NAME ${name}
             COMMAND Python3::Interpreter ${scripts}/check_blindness.py ${libraries})
    set_tests_properties(${name} PROPERTIES LABELS unit TIMEOUT 60)
  endif()
endfunction()

# model_files: what a server reads its weights with.
hippocrypt_blind_test(House.ServerIsBlind hippocrypt-server actors_server federation_server protocol_server model_files)
hippocrypt_blind_test(House.AggregatorIsBlind hippocrypt-aggregator actors_aggregator federation_aggregator)
if(TARGET crypto_client AND TARGET model_text AND TARGET federation_client)
  add_test(NAME House.BlindnessCheckSeesAClient
           COMMAND Python3::Interpreter ${scripts}/check_blindness.py --expect-clients
                   $<TARGET_FILE:crypto_client> $<TARGET_FILE:model_text> $<TARGET_FILE:federation_client>)
  set_tests_properties(House.BlindnessCheckSeesAClient PROPERTIES LABELS unit TIMEOUT 60)
endif()

add_test(NAME House.NoProgramNeedsCafNetworking
         COMMAND Python3::Interpreter ${scripts}/check_needed.py ${PROJECT_BINARY_DIR})
set_tests_properties(House.NoProgramNeedsCafNetworking PROPERTIES LABELS "unit+network" TIMEOUT 120)
add_test(NAME House.NoProgramNeedsCurlToStart
         COMMAND Python3::Interpreter ${scripts}/check_needed.py --library libcurl ${PROJECT_BINARY_DIR})
set_tests_properties(House.NoProgramNeedsCurlToStart PROPERTIES LABELS "unit+network" TIMEOUT 120)
if(TARGET actors_test)
  add_test(NAME House.NeededCheckSeesALibrary
           COMMAND Python3::Interpreter ${scripts}/check_needed.py --library libcaf_core $<TARGET_FILE:actors_test>)
  set_tests_properties(House.NeededCheckSeesALibrary PROPERTIES LABELS "unit+network" TIMEOUT 60 WILL_FAIL TRUE)
endif()
