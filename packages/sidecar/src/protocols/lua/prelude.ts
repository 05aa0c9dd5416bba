/**
 * The Lua program that prepares the interpreter, once. It corrects where lua-redis-wasm differs from
 * Redis: numbers as arguments keep 17 digits, integers have 64 bits, tables can be thrown, and replies
 * of RESP3 need no `setresp`.
 *
 * A run gets the script and then `run` or `compile` as the last of ARGV. It returns
 * `{protocol, value}`, or `{0, message, line}` if the script failed.
 */
import { WIDE_INTEGERS } from "./wide-integers.js";

/** Replies are bounded, because the node copies and encodes them while its other clients wait. */
const VALUES_MAX = 262_144;
const DEPTH_MAX = 128;

/** A table cannot hold nil, so a verbatim string of this format stands for a null in a result. */
export const NULL_FORMAT = "\x01\x01\x01";

/** The read-only tables that the prelude changes. */
export const PRELUDE_CHANGES: readonly string[] = ["_G", "string", "struct", "math"];

/** The program of one run. Every run starts from the same memory, so it needs a new seed. */
export function entryOf(seed: number): string {
  // A tail call leaves no stack frame whose line could be mistaken for a line of the script.
  return `return redis(${seed})`;
}

export const PRELUDE: string = `
local R, format, protocol, line = redis, string.format, 2
do ${WIDE_INTEGERS} end

local function lineIn(text) return tonumber(text:match("^user_script:(%d+):")) end
local function lineAt(level) return lineIn(select(2, pcall(error, "", level + 2))) end

-- unpack yields fewer values than a call can have.
local function spread(args, first, last)
  if last - first < 7990 then return unpack(args, first, last) end
  return args[first], spread(args, first + 1, last)
end

local function send(...)
  local args, count = {...}, select("#", ...)
  for i = 1, count do
    local kind = type(args[i])
    if kind == "number" then args[i] = format("%.17g", args[i])
    elseif kind ~= "string" then
      return {err = "ERR Lua redis lib command arguments must be strings or integers"}
    end
  end
  local reply = R.pcall(spread(args, 1, count))
  if reply or protocol == 2 then return reply end
  return nil
end

local own = {
  REDIS_VERSION = "7.0.0", REDIS_VERSION_NUM = 0x070000,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
  pcall = send,
}
function own.replicate_commands() return true end
function own.set_repl() end
function own.setresp(version) R.setresp(version) protocol = tonumber(version) end
function own.error_reply(text)
  text = string.gsub(text, "^%-", "")
  return {err = text:find(" ") and text or "ERR " .. text}
end
function own.call(...)
  local reply = send(...)
  if type(reply) ~= "table" or not reply.err then return reply end
  error(reply.err, 0)
end

local NULL = {verbatim_string = {format = "${NULL_FORMAT}", string = ""}}
local FIELDS = {
  err = "string", ok = "string", double = "number", big_number = "string",
  verbatim_string = "table", map = "table", set = "table",
}

-- Copies what counts of a result, so that no metamethod runs while it becomes a reply.
local room = ${VALUES_MAX}
local function plain(value, depth)
  room = depth > ${DEPTH_MAX} and -1 or room - 1
  if room < 0 then return false end
  local kind = type(value)
  if kind == "userdata" or kind == "function" or kind == "thread" then return NULL end
  if kind ~= "table" then return value end
  local copy = {}
  for name, item in next, value do
    if type(name) == "number" then copy[name] = plain(item, depth + 1)
    elseif FIELDS[name] == type(item) then
      copy[name] = item
      if type(item) == "table" then
        copy[name] = {}
        for k, v in next, item do copy[name][plain(k, depth + 1)] = plain(v, depth + 1) end
      end
    end
  end
  return copy
end

local function failureOf(thrown)
  if type(thrown) == "table" then thrown = rawget(thrown, "err") or "ERR unknown error" end
  for level = 3, 10 do
    local found = lineAt(level)
    if found then line = found break end
  end
  local text = tostring(thrown):gsub("^prelude:%d+:", "user_script:" .. (line or 1) .. ":")
  return {0, text, lineIn(text) or line or 1}
end

local meta = {__metatable = false}
function meta.__newindex() error("Attempt to modify a readonly table", 2) end
-- A tail call leaves no caller, so the line on which the function was named stands in.
function meta.__index(_, name)
  line = lineAt(2)
  return own[name] or R[name]
end

function meta.__call(_, seed)
  meta.__call = nil
  local task = table.remove(ARGV)
  local script, problem = loadstring(table.remove(ARGV), "@user_script")
  if not script then return {0, "ERR Error compiling script (new function): " .. problem} end
  if task == "compile" then return {2} end
  math.randomseed(seed)
  local isOk, value = xpcall(script, failureOf)
  -- Lua has a message of its own for an error that it cannot pass to a handler.
  if not isOk then return type(value) == "table" and value or {0, value, line or 1} end
  value = plain(value, 0)
  R.setresp(3)
  if room >= 0 then return {protocol, value} end
  return {0, "ERR the reply of the script has more than ${VALUES_MAX} values or ${DEPTH_MAX} levels; return less"}
end

redis = setmetatable({}, meta)
`;
