# The routes of the contract (app-stack.suite.ts) in Rails. The working directory has the recipe,
# in config/initializers.
require "net/http"
require "rails"
require "action_controller/railtie"
require "redis-actionpack"

class Shop < Rails::Application
  config.root = Dir.pwd
  config.eager_load = false
  config.cache_classes = true
  config.secret_key_base = "a key of the tests"
  config.logger = Logger.new($stderr, level: :error)
  config.log_level = :error
  routes.append do
    root "shop#up"
    %w[login set unset show logout].each { |name| get name, to: "shop##{name}" }
  end
end
Shop.initialize!

class ShopController < ActionController::Base
  def up
    render plain: "up"
  end

  def login
    reset_session
    session["user"] = params[:user]
    render plain: "welcome"
  end

  def set
    session["user"]
    Net::HTTP.get(URI(params[:gate])) if params[:gate]
    session[params[:key]] = params[:value]
    render plain: "set"
  end

  def unset
    session.delete(params[:key])
    render plain: "unset"
  end

  def show
    render json: session.to_hash
  end

  def logout
    session.destroy
    render plain: "bye"
  end
end

run Shop
