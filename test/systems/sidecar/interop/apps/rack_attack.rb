# rack-attack with a limit of 5 on two machines, whose ports are the arguments. All requests at once.
require "json"
require "rack"
require "rack/attack"
require "redis"

ROUNDS = 10
REQUESTS = 8
start, go = IO.pipe
results, report = IO.pipe

(ARGV * 3).each do |port|
  fork do
    go.close
    Rack::Attack.cache.store = Redis.new(host: "127.0.0.1", port: Integer(port))
    # The period is so long that no round spans two.
    Rack::Attack.throttle("logins", limit: 5, period: 2_000_000) { |request| request.path }
    app = Rack::MockRequest.new(Rack::Attack.new(->(_) { [200, {}, []] }))
    app.get("/warm")
    report.puts "ready"
    start.read
    ROUNDS.times { |round| REQUESTS.times { report.puts round if app.get("/#{round}").ok? } }
  end
end

(ARGV * 3).each { results.gets }
[go, report].each(&:close)
puts JSON.generate({ admitted: results.readlines.tally.values.uniq })
Process.waitall
