/**
 * The Lua program that compiles and runs each script, which it gets as the last of ARGV. It corrects
 * where lua-redis-wasm differs from Redis: numbers as arguments keep 17 digits, `%d` has 64 bits,
 * tables can be thrown, and replies of RESP3 need no `setresp`.
 *
 * It returns `{protocol, value}`, or `{0, message, line}` if the script failed.
 */

/** The node copies and encodes a reply while its other clients wait. */
const VALUES_MAX = 262_144;
const DEPTH_MAX = 128;

export const PRELUDE: string = `
local R, S, body, protocol, line = redis, string, table.remove(ARGV), 2

-- The script before this one may have stopped the collector, or left much garbage.
collectgarbage(gcinfo() > 4096 and "collect" or "restart")

local function lineIn(text) return tonumber(S.match(text, "^user_script:(%d+):")) end
local function callersLine() return lineIn(select(2, pcall(error, "", 4))) end

local function send(...)
  local args, count = {...}, select("#", ...)
  for i = 1, count do
    local kind = type(args[i])
    if kind == "number" then args[i] = S.format("%.17g", args[i])
    elseif kind ~= "string" then
      return {err = "ERR Lua redis lib command arguments must be strings or integers"}
    end
  end
  local reply = R.pcall(unpack(args, 1, count))
  if reply or protocol == 2 then return reply end
  return nil
end

local own = {pcall = send, setresp = function(version) R.setresp(version) protocol = version end}
function own.error_reply(text)
  text = S.gsub(text, "^%-", "")
  return {err = S.find(text, " ") and text or "ERR " .. text}
end
function own.call(...)
  local reply = send(...)
  if type(reply) ~= "table" or not reply.err then return reply end
  line = callersLine() or line
  error(reply.err, 0)
end

local function format(pattern, ...)
  local args, at = {...}, 0
  pattern = S.gsub(pattern, "%%([-+ #0]*%d*)(%.?%d*)(.)", function(flags, _, letter)
    if letter ~= "%" then at = at + 1 end
    local number = (letter == "d" or letter == "i") and tonumber(args[at])
    if not number or math.abs(number) < 2^31 then return end
    args[at] = math.modf(number)
    return "%" .. flags .. ".0f"
  end)
  return S.format(pattern, unpack(args, 1, select("#", ...)))
end

local function readOnly(index)
  local function refuse() error("Attempt to modify a readonly table", 2) end
  return setmetatable({}, {__index = index, __newindex = refuse, __metatable = false})
end

-- Copies what counts of a result, so that no metamethod runs while it becomes a reply.
local room = ${VALUES_MAX}
local function plain(value, depth)
  room = depth > ${DEPTH_MAX} and -1 or room - 1
  if room < 0 then return false end
  if type(value) ~= "table" then return value end
  local copy = {}
  for name, item in next, value do
    if (name == "map" or name == "set") and type(item) == "table" then
      copy[name] = {}
      for k, v in next, item do copy[name][plain(k, depth + 1)] = plain(v, depth + 1) end
    elseif type(name) == "number" or type(item) ~= "table" or name == "verbatim_string" then
      copy[name] = plain(item, depth + 1)
    end
  end
  return copy
end

local script, problem = loadstring("local redis, string = ...;" .. body, "@user_script")
if not script then return {0, "ERR Error compiling script (new function): " .. problem} end
local isOk, value = pcall(
  script,
  -- A tail call leaves no caller, so the line on which the function was named stands in.
  readOnly(function(_, name) line = callersLine() return own[name] or R[name] end),
  readOnly(function(_, name) return name == "format" and format or S[name] end))
if isOk then
  value = plain(value, 0)
  R.setresp(3)
  if room >= 0 then return {protocol, value} end
  return {0, "ERR the reply of the script has more than ${VALUES_MAX} values or ${DEPTH_MAX} levels; return less"}
end
if type(value) == "table" then value = rawget(value, "err") or "ERR unknown error" end
value = tostring(value)
return {0, value, lineIn(value) or line or 1}
`
  .replace(/^ *(--.*)?/gm, "")
  .trim();

/** Compiles ARGV[1], and answers like the prelude. */
export const COMPILE: string = `
local script, problem = loadstring(ARGV[1], "@user_script")
return script and {2} or {0, "ERR Error compiling script (new function): " .. problem}`;
