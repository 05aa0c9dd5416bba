/**
 * Lua that gives 64 bits to the functions which use C's `long`. It has 32 bits in WebAssembly, which
 * would cut a time in milliseconds off. Such an integer is kept as its upper and lower 32 bits.
 */
export const WIDE_INTEGERS: string = String.raw`
local format, tonumber, randomseed = string.format, tonumber, math.randomseed
local pack, size, unpackStruct = struct.pack, struct.size, struct.unpack
local floor, HALF = math.floor, 2^32

local function halvesOf(number)
  number = math.modf(number)
  -- What the conversions of x86-64 give beyond their range.
  if number >= 2^64 then return 0, 0 end
  if not (number >= -2^63) then return 2^31, 0 end
  return floor(number / HALF) % HALF, number % HALF
end

local function negated(high, low) return (-high - (low > 0 and 1 or 0)) % HALF, -low % HALF end

local function divided(high, low, base)
  low = high % base * HALF + low
  return floor(high / base), floor(low / base), low % base
end

local function timesPlus(high, low, base, digit)
  low = low * base + digit
  return high * base + floor(low / HALF), low % HALF
end

local BASES = {d = 10, i = 10, u = 10, o = 8, x = 16, X = 16}

local function integerText(number, flags, width, precision, letter)
  local high, low = halvesOf(number)
  local prefix, text, digit = "", ""
  if letter == "d" or letter == "i" then
    if number >= 2^63 then high, low = 2^31, 0 end
    if high >= 2^31 then prefix, high, low = "-", negated(high, low)
    else prefix = flags:match("+") or flags:match(" ") or "" end
  end
  repeat
    high, low, digit = divided(high, low, BASES[letter])
    text = format(letter == "X" and "%X" or "%x", digit) .. text
  until high + low == 0
  if flags:find("#") and text ~= "0" then
    if letter == "o" then text = "0" .. text end
    if BASES[letter] == 16 then prefix = "0" .. letter end
  end
  local length = tonumber(precision:sub(2)) or 0
  if precision == "" and flags:find("0") and not flags:find("%-") then
    length = (tonumber(width) or 0) - #prefix
  end
  return prefix .. ("0"):rep(length - #text) .. text
end

local function isNarrow(value)
  local number = tonumber(value)
  return not number or number >= 0 and number < 2^31
end

function string.format(...)
  local args, count, at = {...}, select("#", ...), 2
  while at <= count and isNarrow(args[at]) do at = at + 1 end
  if at > count or type(args[1]) ~= "string" then return format(...) end
  at = 1
  args[1] = args[1]:gsub("%%([-+ #0]*)(%d*)(%.?%d*)(.)", function(flags, width, precision, letter)
    if letter ~= "%" then at = at + 1 end
    if not BASES[letter] or isNarrow(args[at]) or #precision > 3 then return end
    args[at] = integerText(tonumber(args[at]), flags, width, precision, letter)
    return "%" .. (flags:match("%-") or "") .. width .. "s"
  end)
  return format(unpack(args, 1, count))
end

function _G.tonumber(...)
  local text, base = ...
  local number = tonumber(...)
  if not number or not base or floor(base) == 10 then return number end
  base = floor(base)
  local sign, digits = tostring(text):match("^%s*([-+]?)(%w+)")
  if base == 16 then digits = digits:gsub("^0[xX]", "") end
  local high, low = 0, 0
  for digit in digits:gmatch(".") do
    high, low = timesPlus(high, low, base, tonumber(digit, base))
    if high >= HALF then return 2^64 end
  end
  if sign == "-" then high, low = negated(high, low) end
  return high * HALF + low
end

function math.randomseed(seed) return randomseed(tonumber(seed) and bit.tobit(seed)) end

local SIZES = {b = 1, B = 1, h = 2, H = 2, i = 4, I = 4}

local function widened(layout)
  if type(layout) ~= "string" then return layout end
  return (layout:gsub("[lLT]", {l = "i8", L = "I8", T = "I8"}))
end

-- The C functions lay everything out. The layout up to an integer tells where its bytes are.
local function eachInteger(layout, visit)
  local index, isBig = 0, false
  for letter, digits, after in layout:gmatch("(%D)(%d*)()") do
    if letter == "<" or letter == ">" then isBig = letter == ">" end
    if letter:find("[bBhHiIfdcs]") then index = index + 1 end
    if SIZES[letter] then
      visit(tonumber(digits) or SIZES[letter], after - 1, isBig, index, letter == "i")
    end
  end
end

function struct.size(layout) return size(widened(layout)) end

function struct.pack(layout, ...)
  layout = widened(layout)
  local args, packed = {...}, pack(layout, ...)
  eachInteger(layout, function(length, last, isBig, index)
    if isNarrow(args[index]) then return end
    local high, low = halvesOf(tonumber(args[index]))
    local bytes, byte = ""
    for _ = 1, length do
      high, low, byte = divided(high, low, 256)
      bytes = isBig and string.char(byte) .. bytes or bytes .. string.char(byte)
    end
    local ending = #pack(layout:sub(1, last), unpack(args))
    packed = packed:sub(1, ending - length) .. bytes .. packed:sub(ending + 1)
  end)
  return packed
end

function struct.unpack(layout, data, start)
  local unpack, spread = unpackStruct, unpack
  layout = widened(layout)
  local values = {unpack(layout, data, start)}
  eachInteger(layout, function(length, last, isBig, _, isSigned)
    if length <= 4 then return end
    local before = {unpack(layout:sub(1, last), data, start)}
    local index, after = #before - 1, before[#before]
    -- A following c0 has taken the integer as its length.
    if type(values[index]) ~= "number" then return end
    local bytes = tostring(data):sub(after - length, after - 1)
    local high, low = 0, 0
    for byte in (isBig and bytes or bytes:reverse()):sub(-8):gmatch(".") do
      high, low = timesPlus(high, low, 256, byte:byte())
    end
    local range = 2^(8 * math.min(length, 8) - 32)
    if isSigned and high >= range / 2 then high = high - range end
    values[index] = high * HALF + low
  end)
  return spread(values)
end
`;
