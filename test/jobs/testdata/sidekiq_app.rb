# Usage: sidekiq_app.rb ROLE. See package app.
ENV["REDIS_URL"] = "redis://#{ENV.fetch("REDIS")}"
exec "/usr/bin/sidekiq", "-r", File.expand_path(__FILE__), *%w[-c 8 -q mail -q reports -q other] if ARGV == ["work"]

require "sidekiq"
Redis.silence_deprecations = true

class Job
  include Sidekiq::Worker
  sidekiq_retry_in { 45 }

  def perform(kind)
    raise "planned failure" if kind == "fail"
    sleep 0.2 until Sidekiq.redis { |redis| redis.get("release") }
  end
end

if ARGV == ["produce"]
  $stdout.sync = true
  $stdin.each_line do |line|
    _, queue, kind, delay = line.split
    Job.set(queue: queue).perform_in(delay.to_i, kind)
    puts "ok"
  end
end
